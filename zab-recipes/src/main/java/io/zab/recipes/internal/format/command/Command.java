package io.zab.recipes.internal.format.command;

/**
 * A command of the replicated state. Each permitted type has a code in {@link Records} and a part of the state. A released
 * type never changes, so a new command needs a new one.
 */
public sealed interface Command
        permits Acquire,
                AheadBatch,
                Announce,
                AnnounceOrigin,
                AttemptCommand,
                BarrierCommand,
                BudgetCommand,
                ClientCommand,
                ConfigCommand,
                CounterCommand,
                DeleteBatch,
                DeliveryCommand,
                EndLingering,
                FailWithFrames,
                InstanceCommand,
                JobCommand,
                KeyChange,
                LatchCommand,
                LockCommand,
                NamedWorkerCommand,
                OwnBoundsCommand,
                QueueCommand,
                RetryCommand,
                SessionCommand,
                TakeAhead,
                Tick,
                TimedOfferCommand,
                TracedOffer,
                UnlaunchedRunCommand,
                UpgradeCommand,
                WorkCommand {}
