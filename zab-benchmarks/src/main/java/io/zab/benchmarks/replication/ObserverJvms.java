package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** The observers of a cluster. The first has a JVM of its own, so that it can be stalled, and the rest share one. */
final class ObserverJvms implements AutoCloseable {
    /**
     * Where the observers run.
     *
     * @param launcher the command that starts their JVMs; empty to start them directly
     * @param directory the parent of their data directories
     */
    record Placement(List<String> launcher, Path directory) {}

    /** The words with which zab's leader rejects an observer for its memory, or for the fixed limit. */
    private static final List<String> LEADER_IS_FULL = List.of("has no memory for another", "which is the limit");

    private final Layout layout;
    private final List<VoterJvm> jvms = new ArrayList<>();

    private ObserverJvms(Layout layout) {
        this.layout = layout;
    }

    static ObserverJvms start(Layout voters, Placement placement, List<String> jvmOptions) throws Exception {
        Layout layout = voters.withDirectory(placement.directory());
        int count = layout.observers();
        ObserverJvms observers = new ObserverJvms(layout);
        try {
            while (observers.jvms.size() < Math.min(count, 2)) {
                observers.jvms.add(new VoterJvm(placement.launcher(), jvmOptions));
            }
            for (int observer = 0; observer < count; observer++) {
                observers.jvm(observer).start(layout.voters() + observer, layout);
            }
            return observers;
        } catch (Exception e) {
            observers.close();
            throw e;
        }
    }

    private VoterJvm jvm(int observer) {
        return jvms.get(Math.min(observer, 1));
    }

    /** Returns the process of the first observer. */
    ChildJvm first() {
        return jvm(0).process();
    }

    /** Returns the messages that the first observer has counted, or 0 if there is none. */
    long messagesOfFirst() throws Exception {
        return jvms.isEmpty() ? 0 : jvm(0).observerMessages(layout.voters());
    }

    /** Waits until every observer serves. Fails as soon as the leader rejects one because it admits no more. */
    void awaitAdmission() throws Exception {
        awaitEach("serves", status -> {
            String reason = status.notReadyReason();
            if (reason != null && LEADER_IS_FULL.stream().anyMatch(reason::contains)) {
                throw new IllegalStateException("The leader does not admit " + layout.observers()
                        + " observers. Use fewer, or a larger heap, such as --jvm-option=-Xmx2g. An observer reports: "
                        + reason);
            }
            return status.epoch() > 0;
        });
    }

    /** Waits until every observer serves in {@code epoch} or a later one, and has applied up to {@code position}. */
    void await(long epoch, long position) throws Exception {
        awaitEach(
                "has reached epoch " + epoch + " and position " + position,
                status -> status.epoch() >= epoch && status.position() >= position);
    }

    private void awaitEach(String what, Predicate<VoterJvm.Status> condition) throws Exception {
        for (int observer = 0; observer < layout.observers(); observer++) {
            VoterJvm jvm = jvm(observer);
            int index = layout.voters() + observer;
            try {
                Waits.until("observer " + (observer + 1) + " " + what, () -> condition.test(jvm.status(index)));
            } catch (TimeoutException e) {
                throw new IllegalStateException(e.getMessage() + ". It reports " + jvm.status(index), e);
            }
        }
    }

    @Override
    public void close() {
        jvms.forEach(VoterJvm::close);
    }
}
