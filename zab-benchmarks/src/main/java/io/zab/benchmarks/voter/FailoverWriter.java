package io.zab.benchmarks.voter;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes at one voter, one request at a time, and records the first acknowledgement of each epoch.
 *
 * <p>When the voter serves in a new epoch, the writer sends its next request at once. It does not wait for the previous
 * one, which some systems never answer. If that request does succeed under the new leader, it counts as well.
 */
final class FailoverWriter {
    private static final int POLL_MILLIS = 1;

    private final Voter voter;
    private final byte[] payload;
    private final ConcurrentNavigableMap<Long, Instant> firstAcknowledgements = new ConcurrentSkipListMap<>();
    private final AtomicLong errors = new AtomicLong();
    private volatile boolean paused;
    private long connectedEpoch;

    FailoverWriter(Voter voter, byte[] payload) {
        this.voter = voter;
        this.payload = payload;
    }

    /** Writes until the thread is interrupted or the voter fails. */
    boolean run() throws Exception {
        while (!Thread.currentThread().isInterrupted()) {
            writeOrWait();
        }
        return true;
    }

    /** Writes until one write is acknowledged. */
    void writeOnce() throws Exception {
        while (firstAcknowledgements.isEmpty()) {
            writeOrWait();
        }
    }

    private void writeOrWait() throws Exception {
        long epoch = voter.epoch();
        if (paused || epoch == 0 || !voter.acceptsWrites() || !write(epoch)) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    void setPaused(boolean paused) {
        this.paused = paused;
    }

    /** Makes one write, and returns false if it failed. */
    private boolean write(long epoch) throws Exception {
        Write write = new Write();
        try {
            if (epoch != connectedEpoch) {
                voter.connect();
                connectedEpoch = epoch;
            }
            voter.write(payload, write);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            write.failed(e);
        }
        while (!write.answered.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (voter.epoch() > epoch) {
                write.countAsError();
                return true;
            }
        }
        return !write.isError();
    }

    /** Returns when the first write of an epoch after {@code epoch} was acknowledged, if one has been. */
    Optional<Instant> firstAcknowledgementAfter(long epoch) {
        return firstAcknowledgements.tailMap(epoch, false).values().stream().min(Comparator.naturalOrder());
    }

    /** Counts the writes that failed, or that were sent in an earlier epoch and are still unanswered. */
    long errors() {
        return errors.get();
    }

    private final class Write implements Voter.Reply {
        private final CountDownLatch answered = new CountDownLatch(1);
        private boolean error;

        @Override
        public synchronized void succeeded(long epoch) {
            firstAcknowledgements.putIfAbsent(epoch, Instant.now());
            if (error) {
                errors.decrementAndGet();
                error = false;
            }
            answered.countDown();
        }

        @Override
        public synchronized void failed(Throwable failure) {
            countAsError();
            answered.countDown();
        }

        synchronized void countAsError() {
            if (!error && answered.getCount() > 0) {
                errors.incrementAndGet();
                error = true;
            }
        }

        synchronized boolean isError() {
            return error;
        }
    }
}
