package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records that can take a session, a hold or a run from a live node. A lease renewal waits for these, and may overtake
 * all others. {@code ThreatsTest} gives the reason for each command.
 */
public final class Threats {
    private static final int SESSIONS = Records.codeOf(SessionCommand.class);
    private static final int LOCKS = Records.codeOf(LockCommand.class);
    private static final int JOBS = Records.codeOf(JobCommand.class);
    private static final int CLIENTS = Records.codeOf(ClientCommand.class);
    private static final int FORWARD =
            ClientCommand.Forward.class.getAnnotation(Tag.class).value();

    private Threats() {}

    /** It runs on the protocol thread, so it neither copies nor decodes the records of queues and keys. */
    public static boolean threatens(int node, int proposer, ByteBuffer record) {
        int start = record.position();
        boolean forwarded = record.remaining() > ClientCommand.FORWARD_BYTES
                && record.get(start) == CLIENTS
                && record.getShort(start + 1) == FORWARD;
        start += forwarded ? ClientCommand.FORWARD_BYTES : 0;
        int code = record.hasRemaining() ? record.get(start) : -1;
        if (code != SESSIONS && code != LOCKS && code != JOBS) {
            return false;
        }
        byte[] bytes = new byte[record.limit() - start];
        record.get(start, bytes);
        return threatens(node, proposer == node && !forwarded, Records.decode(bytes));
    }

    /** Links the switch, which would otherwise delay the protocol thread in a failover. */
    public static void warmUp() {
        threatens(0, false, null);
    }

    /** @param own whether the node has proposed the command for itself */
    private static boolean threatens(int node, boolean own, @Nullable Command command) {
        return switch (command) {
            case SessionCommand.Suspect(int peer) -> peer == node || peer == SessionCommand.ALL_PEERS;
            case SessionCommand.ReleaseGone gone -> gone.peer() == node;
            case SessionCommand.Open _, SessionCommand.Close _ -> own;
            // The node may not have applied the grant yet, so it cannot know whose token this is.
            case LockCommand.Revoke _, JobCommand.Revoke _ -> true;
            case SessionCommand _, LockCommand _, JobCommand _ -> false;
            // These types are not even decoded. One that has a threat needs its code in the test above.
            case Acquire _,
                    AheadBatch _,
                    Announce _,
                    AnnounceOrigin _,
                    AttemptCommand _,
                    BarrierCommand _,
                    BudgetCommand _,
                    ClientCommand _,
                    ConfigCommand _,
                    CounterCommand _,
                    DeleteBatch _,
                    DeliveryCommand _,
                    EndLingering _,
                    FailWithFrames _,
                    InstanceCommand _,
                    KeyChange _,
                    LatchCommand _,
                    NamedWorkerCommand _,
                    OwnBoundsCommand _,
                    QueueCommand _,
                    RetryCommand _,
                    TakeAhead _,
                    Tick _,
                    TimedOfferCommand _,
                    TracedOffer _,
                    UnlaunchedRunCommand _,
                    UpgradeCommand _,
                    WorkCommand _ -> false;
            case null -> false;
        };
    }
}
