package io.zab.recipes.internal.node;

import io.zab.recipes.internal.format.command.AheadBatch;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.format.command.BarrierCommand;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.DeleteBatch;
import io.zab.recipes.internal.format.command.DeliveryCommand;
import io.zab.recipes.internal.format.command.FailWithFrames;
import io.zab.recipes.internal.format.command.InstanceCommand;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.KeyChange;
import io.zab.recipes.internal.format.command.LatchCommand;
import io.zab.recipes.internal.format.command.LockCommand;
import io.zab.recipes.internal.format.command.NamedWorkerCommand;
import io.zab.recipes.internal.format.command.OwnBoundsCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.RetryCommand;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.format.command.UnlaunchedRunCommand;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.runtime.request.Footprint;

/** Decides which commands pass a low disk. */
final class Footprints {
    private Footprints() {}

    static Footprint of(byte[] record) {
        return switch (Records.decode(record)) {
            case ClientCommand.Forward forward -> {
                Footprint own = of(forward.record());
                yield own == Footprint.GROWTH ? Footprint.CLIENT_GROWTH : own;
            }

            case QueueCommand.Ack _,
                    QueueCommand.Nack _,
                    QueueCommand.Extend _,
                    AheadBatch.Acks _,
                    AttemptCommand.Fail _,
                    AttemptCommand.Lose _,
                    FailWithFrames _,
                    DeliveryCommand.Begin _,
                    SessionCommand.Withdraw _,
                    SessionCommand.Close _,
                    BarrierCommand.Leave _,
                    ConfigCommand.Unregister _,
                    WorkCommand.Release _,
                    JobCommand.Finish _,
                    UnlaunchedRunCommand.GiveBack _ -> Footprint.RELEASE;

            case QueueCommand.Discard _,
                    OwnBoundsCommand.Cancel _,
                    KeyChange.Cancel _,
                    LatchCommand.Delete _,
                    WorkCommand.Remove _,
                    NamedWorkerCommand.Retire _,
                    LockCommand.Revoke _,
                    JobCommand.Revoke _,
                    InstanceCommand.Forget _,
                    DeleteBatch _ -> Footprint.DELETION;
            case RetryCommand.ClearDead clear when !clear.redrive() -> Footprint.DELETION;
            case JobCommand.Control control when control.action() == JobCommand.Action.REMOVE -> Footprint.DELETION;
            case ConfigCommand.Commit commit
            when commit.operations().stream().noneMatch(ConfigCommand.Operation.Put.class::isInstance) ->
                Footprint.DELETION;

            case null, default -> Footprint.GROWTH;
        };
    }
}
