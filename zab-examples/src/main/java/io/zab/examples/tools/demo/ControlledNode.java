package io.zab.examples.tools.demo;

import io.zab.Role;
import io.zab.http.internal.page.MemberReport;
import io.zab.http.internal.page.NodeReport;
import io.zab.http.internal.page.Step;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node of the web demo: what visitors did to its process, and its latest report. Thread-safe. */
final class ControlledNode {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledNode.class);
    private static final Duration ASK = Duration.ofSeconds(1);
    private static final long LAST_ACTION_SECONDS = 10;
    private static final long LOG_BYTES_MAX = 1 << 20;

    /** The state of the process. */
    enum State {
        /** A spare node that was never started, or an observer that a visitor has stopped. */
        ABSENT,
        /** Started or resumed, but it has not answered since. */
        STARTING,
        RUNNING,
        RESTARTING,
        PAUSED,
        KILLED,
        /** It ended without the demo's doing. */
        EXITED
    }

    /**
     * The node at one moment.
     *
     * @param id the node's id
     * @param state the state of its process
     * @param report its answer to the last poll, or null if it gave none or has been disturbed since
     * @param applied the value of the last zxid that it ever reported as applied
     */
    record View(int id, State state, @Nullable NodeReport report, long applied) {
        boolean serves() {
            return report != null && report.ready();
        }

        List<String> actions() {
            return switch (state) {
                case STARTING, RUNNING -> List.of("kill", "pause", "restart");
                case PAUSED -> List.of("kill", "resume", "restart");
                case KILLED, EXITED -> List.of("restart");
                case RESTARTING -> List.of();
                case ABSENT -> List.of("start");
            };
        }
    }

    private final NodeProcess process;
    private final NodeClient client;
    private final Consumer<List<Step>> steps;
    private CompletableFuture<?> acting = CompletableFuture.completedFuture(true); // guarded by this
    private boolean closed; // guarded by this
    private View view; // guarded by this
    private volatile @Nullable MemberReport members;

    /** Counts the actions, so that an answer from before an action can be dropped. */
    private long changes; // guarded by this

    ControlledNode(NodeProcess process, NodeClient client, Consumer<List<Step>> steps, State first) {
        this.process = process;
        this.client = client;
        this.steps = steps;
        this.view = new View(process.id(), first, null, 0);
    }

    NodeProcess process() {
        return process;
    }

    synchronized View view() {
        return view;
    }

    /** Returns the members as the node reported them when it last led, or null if it never has. */
    @Nullable
    MemberReport members() {
        return members;
    }

    /** Asks the node for its report. Called repeatedly by one thread, which only this node can delay. */
    void poll() throws InterruptedException {
        long before;
        synchronized (this) {
            if (view.state() != State.STARTING && view.state() != State.RUNNING && view.state() != State.RESTARTING) {
                return;
            }
            before = changes;
        }
        NodeReport report = fetch();
        if (report != null) {
            steps.accept(report.steps());
        }
        synchronized (this) {
            if (changes == before && view.state() != State.RESTARTING) {
                view = report != null
                        ? new View(view.id(), State.RUNNING, report, report.applied())
                        : new View(view.id(), process.alive() ? view.state() : State.EXITED, null, view.applied());
                if (view.state() == State.EXITED && !closed) {
                    LOG.warn("node {} exited. The end of its log:\n{}", view.id(), process.lastWords());
                }
            }
        }
        process.limitLog(LOG_BYTES_MAX);
    }

    private @Nullable NodeReport fetch() throws InterruptedException {
        try {
            NodeClient.Answer answer = client.get(process.http(), NodeReport.PATH, ASK);
            NodeReport report = answer.status() == 200 ? NodeReport.parse(answer.body()) : null;
            if (report != null && report.role() == Role.LEADING) {
                NodeClient.Answer listed = client.get(process.http(), MemberReport.PATH, ASK);
                if (listed.status() != 200) {
                    return null;
                }
                members = MemberReport.parse(listed.body());
            }
            return report;
        } catch (IOException _) {
            return null;
        }
    }

    /**
     * Begins one of {@link View#actions()}, or "stop" in place of "restart", on a thread of its own.
     *
     * @throws IllegalStateException if the action does not apply now
     */
    synchronized CompletableFuture<?> begin(String action) {
        if (closed) {
            throw new IllegalStateException("The demo is shutting down");
        }
        if (!acting.isDone()) {
            throw new IllegalStateException("Another action on this node is in progress");
        }
        if (!view.actions().contains(action.equals("stop") ? "restart" : action)) {
            throw new IllegalStateException("The node's state is "
                    + view.state().name().toLowerCase(Locale.ROOT) + ", which allows only " + view.actions());
        }
        acting = CompletableFuture.runAsync(
                () -> apply(action), task -> Thread.ofPlatform().name(action).start(task));
        return acting;
    }

    private void apply(String action) {
        try {
            switch (action) {
                case "kill" -> kill();
                case "pause" -> pause();
                case "resume" -> resume();
                case "start" -> start();
                case "stop" -> stop();
                default -> restart();
            }
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    private void kill() throws InterruptedException {
        become(State.KILLED);
        report("KILLED", "is killed with SIGKILL");
        process.kill();
    }

    private void pause() throws IOException, InterruptedException {
        process.pause();
        become(State.PAUSED);
        report("PAUSED", "is paused with SIGSTOP");
    }

    private void resume() throws IOException, InterruptedException {
        process.resume();
        become(State.STARTING);
    }

    private void start() throws IOException {
        process.start();
        become(State.STARTING);
    }

    private void stop() throws IOException, InterruptedException {
        become(State.ABSENT);
        process.resume();
        shutDown();
    }

    private void restart() throws IOException, InterruptedException {
        become(State.RESTARTING);
        try {
            if (process.alive()) {
                report("SHUT_DOWN", "is asked to shut down");
                process.resume();
                shutDown();
                report("ENDED", "has shut down");
            }
            report("STARTED", "is started again");
            process.start();
        } finally {
            become(State.STARTING);
        }
    }

    private void shutDown() throws InterruptedException {
        try {
            process.close();
        } catch (DemoFailed _) {
            process.kill();
        }
    }

    private void report(String kind, String text) {
        steps.accept(List.of(Step.now(process.id(), kind, text)));
    }

    private synchronized void become(State state) {
        changes++;
        view = new View(view.id(), state, null, view.applied());
    }

    /** Kills the node for good. */
    void close() throws InterruptedException {
        CompletableFuture<?> last;
        synchronized (this) {
            closed = true;
            last = acting;
        }
        // The first kill cuts short a restart that waits for the node to shut down. The second ends what it started.
        process.kill();
        try {
            last.get(LAST_ACTION_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // The request that began the action reports its failure.
        } finally {
            process.kill();
        }
    }
}
