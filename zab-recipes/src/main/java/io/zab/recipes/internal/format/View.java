package io.zab.recipes.internal.format;

import io.zab.PeerId;
import io.zab.Tag;
import io.zab.recipes.Overview;
import io.zab.recipes.election.LeaderInfo;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.lock.Holder;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.work.Assignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a process knows about one piece of the replicated state. A server sends these records to its clients, so they and
 * the rows in them are frozen once they are released.
 */
public sealed interface View {
    // ---- What belongs to the process. A server pushes each change

    /** @param announced the sessions that have announced their application */
    @Tag(1)
    record OwnSessions(List<Session> sessions, List<Long> announced) implements View {}

    sealed interface OfClaim extends View {
        ClaimId claim();

        /** Returns the token of a grant that stays the same until the claim ends; else 0. */
        default long token() {
            return 0;
        }
    }

    @Tag(2)
    record Ended(ClaimId claim) implements OfClaim {}

    /** A worker, or a take that waits. */
    @Tag(3)
    record Present(ClaimId claim) implements OfClaim {}

    /** A lock request, or an arrival whose token is the barrier's generation. The token is 0 while it waits. */
    @Tag(4)
    record Grant(ClaimId claim, long token, boolean revoked) implements OfClaim {}

    /**
     * A take that has a message.
     *
     * @param limited whether the delivery must be recorded before the application sees it
     * @param complete false if the value is left out; see {@link Query.Value}
     */
    @Tag(5)
    record Taken(long id, Message message, int crashes, boolean isolated, boolean limited, boolean complete)
            implements OfClaim {
        @Override
        public ClaimId claim() {
            return message.taker();
        }

        @Override
        public long token() {
            return message.token();
        }

        public Taken withoutValue() {
            Message empty = new Message(
                    message.queue(),
                    message.priority(),
                    new byte[0],
                    message.status(),
                    message.attempts(),
                    token(),
                    claim());
            return new Taken(id, empty, crashes, isolated, limited, false);
        }
    }

    /**
     * @param place how many steps of 50 ms the runner waits for others to start a run
     * @param revoked whether the job's current run is being released by force
     */
    @Tag(6)
    record Runner(
            ClaimId claim,
            JobRow job,
            String scheduleInForce,
            int place,
            boolean revoked,
            Optional<JobRow.Run> givenBack)
            implements OfClaim {
        /** Keeps the wait below a second, which is the shortest {@code startWithin}. */
        public static final int LAST_PLACE = 14;
    }

    @Tag(7)
    record OwnedItem(ClaimId owner, String name, long id, long token, boolean revoked) implements View {}

    @Tag(8)
    record LostItem(ClaimId owner, String name) implements View {}

    /** Precedes the {@link Taken} of a message that has a trace context. */
    @Tag(140)
    record Trace(ClaimId take, long id, String trace) implements View {}

    // ---- The parts of answers

    sealed interface OfAnswer extends View {}

    @Tag(20)
    record Refused(Refusal refusal) implements OfAnswer {}

    @Tag(21)
    record Amount(long value) implements OfAnswer {}

    @Tag(22)
    record Held(Holder holder) implements OfAnswer {}

    @Tag(23)
    record Elected(LeaderInfo leader) implements OfAnswer {}

    @Tag(24)
    record Statistics(QueueStats stats) implements OfAnswer {}

    @Tag(25)
    record Dead(long id, Message message, int crashes, String cause) implements OfAnswer {}

    @Tag(26)
    record CreatedWith(QueueCommand.Bounds bounds) implements OfAnswer {}

    /**
     * @param consumed whether a consumer holds a message of the queue or waits for one
     * @param freeBytes the memory that the queue may still take
     */
    @Tag(27)
    record QueueLoad(int messages, long bytes, int keys, boolean consumed, long freeBytes) implements OfAnswer {}

    @Tag(28)
    record Assigned(Assignment assignment) implements OfAnswer {}

    @Tag(29)
    record JobInfo(String name, JobRow job, String scheduleInForce, List<PeerId> nodes) implements OfAnswer {}

    /** Another application owns a job. */
    @Tag(30)
    record ForeignOwner(Refusal refusal, String owner, boolean mayLapse, boolean knowsSchedule) implements OfAnswer {}

    @Tag(31)
    record KeyVersion(String key, Version version) implements OfAnswer {}

    @Tag(32)
    record KeyChanged(String key, Version before, Version after) implements OfAnswer {}

    /**
     * Precedes the changes or entries for a watch.
     *
     * @param more whether changes after the revision were left for another query
     */
    @Tag(33)
    record WatchPosition(long revision, boolean reset, boolean more) implements OfAnswer {}

    @Tag(34)
    record Totals(
            Map<PeerId, Integer> holders,
            Map<PeerId, Integer> waiters,
            QueueStats messages,
            Map<PeerId, Integer> owned,
            int unowned,
            Map<PeerId, Integer> running,
            int paused,
            int undeployed,
            Map<JobStatus.Outcome, Long> runs,
            boolean truncated)
            implements OfAnswer {}

    @Tag(35)
    record LockSummary(String name, Overview.LockKind kind, Map<PeerId, Integer> holders, Map<PeerId, Integer> waiters)
            implements OfAnswer {}

    @Tag(36)
    record QueueSummary(String name, QueueStats stats, Map<PeerId, Integer> leased) implements OfAnswer {}

    @Tag(37)
    record GroupSummary(String name, Map<PeerId, Integer> owned, int unowned, List<Assignment> items)
            implements OfAnswer {}
}
