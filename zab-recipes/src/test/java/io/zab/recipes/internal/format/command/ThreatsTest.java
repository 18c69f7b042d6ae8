package io.zab.recipes.internal.format.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.remote.Samples;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ThreatsTest {
    private static final int NODE = 7;

    private static final String THREATS =
            "SessionCommand: Open Suspect Close ReleaseGone; LockCommand: Revoke; JobCommand: Revoke";

    /** A new command belongs here only if it can end no valid hold of a node, neither at once nor through a timer. */
    private static final List<String> HARMLESS = List.of(
            // It ends a session, a hold or a run only through a timer that a threat has started.
            "Tick",
            // Only the owner proposes these, after it has invalidated the hold.
            "SessionCommand: Withdraw; WorkCommand: Release; JobCommand: Finish; UnlaunchedRunCommand: GiveBack",
            // These grant only what is free, and dismiss only runners without a run.
            "Acquire; LockCommand: Campaign; SessionCommand: Refute; UnlaunchedRunCommand: Reclaim; Announce; AnnounceOrigin",
            "JobCommand: Join Plan Start Control AskTime ReportTime",
            // An item that is moved or removed keeps its owner until that releases it.
            "WorkCommand: Put Remove Join Report Plan; NamedWorkerCommand: JoinAs Retire; DeleteBatch",
            // Clients renew with full barriers. A forwarded record is judged by its content.
            "ClientCommand: Attach Forward Detach DetachAll",
            // A lingering hold has already ended.
            "EndLingering",
            // A delivery is not exclusive.
            "QueueCommand: Offer Take Ack Nack Extend Redrive Discard; OwnBoundsCommand: Offer KeyedOffer Take Cancel",
            "AttemptCommand: ConsumerTake Fail Lose; DeliveryCommand: Take Begin; FailWithFrames; TakeAhead; TracedOffer",
            "AheadBatch: Takes Acks",
            "TimedOfferCommand: Offer KeyedOffer Release; RetryCommand: RetryNow ClearDead; KeyChange: Cancel Delay DeliverAt",
            // These change no hold.
            "ConfigCommand: Commit Rollback Unregister Register; CounterCommand: Add CompareAndSet",
            "LatchCommand: CountDown Delete; BarrierCommand: Arrive Leave; InstanceCommand: Describe Forget",
            "BudgetCommand: SetBudget SetQuota ReportHeap ForgetHeap; UpgradeCommand");

    private static List<String> names(String groups) {
        return Stream.of(groups.split("; ", -1))
                .map(group -> group.split(":? ", -1))
                .flatMap(words -> words.length == 1
                        ? Stream.of(words)
                        : Stream.of(words).skip(1).map(word -> words[0] + "$" + word))
                .toList();
    }

    private static boolean threatens(int proposer, Command command) {
        return Threats.threatens(NODE, proposer, ByteBuffer.wrap(Records.encode(command)));
    }

    private static Command forwarded(Command command) {
        return new ClientCommand.Forward(70_000, 1, 1, 0, Records.encode(command));
    }

    @Test
    void everyCommandIsClassified() {
        Map<Boolean, List<String>> found = Records.commandTypes().stream()
                .flatMap(type -> Samples.recordsOf(type).stream())
                .collect(Collectors.partitioningBy(
                        type -> threatens(
                                NODE, (Command) Samples.of(type, "", (_, name) -> name.equals("peer") ? NODE : null)),
                        Collectors.mapping(type -> type.getName().replaceFirst(".*\\.", ""), Collectors.toList())));

        assertThat(found.get(true)).containsExactlyInAnyOrderElementsOf(names(THREATS));
        assertThat(found.get(false)).containsExactlyInAnyOrderElementsOf(names(String.join("; ", HARMLESS)));
    }

    @Test
    void suspicionOfAllNodesAndAClientsForcedReleaseAreThreats() {
        assertThat(threatens(1, new SessionCommand.Suspect(SessionCommand.ALL_PEERS)))
                .isTrue();
        assertThat(threatens(1, forwarded(new JobCommand.Revoke("job", 1)))).isTrue();
    }

    @Test
    void sessionsOfOtherNodesAndOfClientsAreNoThreat() {
        assertThat(threatens(NODE, new SessionCommand.Suspect(1))).isFalse();
        assertThat(threatens(NODE, new SessionCommand.ReleaseGone(1, 1))).isFalse();
        assertThat(threatens(1, new SessionCommand.Open(1, 1, false))).isFalse();
        assertThat(threatens(NODE, forwarded(new SessionCommand.Close(1)))).isFalse();
    }

    @Test
    void truncatedRecordIsNoThreat() {
        byte[] record = Records.encode(forwarded(new JobCommand.Revoke("job", 1)));
        for (int length = 0; length < record.length; length++) {
            assertThat(Threats.threatens(NODE, 1, ByteBuffer.wrap(record, 0, length)))
                    .isFalse();
        }
    }
}
