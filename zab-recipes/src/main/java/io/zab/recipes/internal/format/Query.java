package io.zab.recipes.internal.format;

import io.zab.Tag;
import io.zab.recipes.internal.node.OverviewViews;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.state.Applications;
import io.zab.recipes.internal.state.NameOrigins;
import io.zab.recipes.internal.state.config.ConfigViews;
import io.zab.recipes.internal.state.job.JobViews;
import io.zab.recipes.internal.state.queue.QueueViews;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A question about the replicated state. Clients send these records, so they are frozen once they are released. */
public sealed interface Query {
    /** Answers from a node's state, under its client's monitor. It must not throw, whatever the components are. */
    Answer answer(Engine node);

    /** A query about one full name, key or prefix. */
    sealed interface Named extends Query {
        String name();
    }

    private static Answer ifNameFits(Engine node, Kind kind, String name, Supplier<Answer> answer) {
        Refusal conflict = node.client().state().checkName(kind, name);
        return conflict != null ? Answer.refused(conflict) : answer.get();
    }

    @Tag(1)
    record Holders(Kind kind, String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(
                    node,
                    kind,
                    name,
                    () -> Answer.of(node.lockState().holders(name).stream().map(View.Held::new)));
        }
    }

    @Tag(2)
    record LeaderOf(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(
                    node,
                    Kind.ELECTION,
                    name,
                    () -> Answer.of(node.lockState()
                            .leaderOf(name)
                            .map(View.Elected::new)
                            .orElse(null)));
        }
    }

    /** The nanoseconds that a forced release of these holds can take; 0 once they have ended. */
    @Tag(3)
    record HoldExpiry(String name, long token) implements Named {
        @Override
        public Answer answer(Engine node) {
            return Answer.of(node.lockState().expiryNanos(name, token));
        }
    }

    @Tag(4)
    record CounterValue(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(
                    node,
                    Kind.COUNTER,
                    name,
                    () -> Answer.of(node.counterState().valueOf(name)));
        }
    }

    /** A subscriber gets a new answer only when the latch opens. */
    @Tag(5)
    record Remaining(String name, int count) implements Named {
        @Override
        public Answer answer(Engine node) {
            Object remaining = node.latchState().remaining(name, count);
            return remaining instanceof Refusal refusal ? Answer.refused(refusal) : Answer.of((Integer) remaining);
        }
    }

    @Tag(6)
    record Statistics(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(
                    node,
                    Kind.QUEUE,
                    name,
                    () -> Answer.of(new View.Statistics(node.queueState().stats(name))));
        }
    }

    @Tag(7)
    record DeadLetters(String name, long afterId, int max) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(node, Kind.QUEUE, name, () -> QueueViews.deadLetters(node.queueState(), this));
        }
    }

    @Tag(8)
    record QueueBounds(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return QueueViews.bounds(node.queueState(), name);
        }
    }

    /** @param freeBytesMax more free memory than this is not reported */
    @Tag(9)
    record QueueLoad(String name, int freeBytesMax) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(
                    node,
                    Kind.QUEUE,
                    name,
                    () -> QueueViews.load(node.client().state(), node.queueState(), name, freeBytesMax));
        }
    }

    /** A delivery with its value. */
    @Tag(10)
    record Value(String name, ClaimId claim) implements Named {
        @Override
        public Answer answer(Engine node) {
            return node.client().views().claim(claim) instanceof View.Taken taken
                            && taken.message().queue().equals(name)
                    ? Answer.of(taken)
                    : Answer.NONE;
        }
    }

    @Tag(11)
    record Assignments(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ifNameFits(
                    node,
                    Kind.WORK_GROUP,
                    name,
                    () -> Answer.of(node.workState().assignment(name, Integer.MAX_VALUE).stream()
                            .map(View.Assigned::new)));
        }
    }

    /** 1 if another worker has joined the group earlier under this worker's name; else 0. */
    @Tag(12)
    record Namesake(String name, ClaimId worker) implements Named {
        @Override
        public Answer answer(Engine node) {
            return Answer.of(
                    name.equals(node.workState().groupOf(worker))
                                    && node.workState().extension().hasOlderNamesake(worker)
                            ? 1
                            : 0);
        }
    }

    @Tag(13)
    record JobInfo(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return Answer.of(node.jobState().info(name));
        }
    }

    @Tag(14)
    record JobOwner(String name, String schedule, Application claimant, Optional<Origin> origin)
            implements Named {
        @Override
        public Answer answer(Engine node) {
            return JobViews.owner(node.jobState(), this);
        }
    }

    /** Like {@link HoldExpiry}, for a run. */
    @Tag(15)
    record RunExpiry(String name, long token) implements Named {
        @Override
        public Answer answer(Engine node) {
            return JobViews.expiry(node.jobState(), name, token);
        }
    }

    /** The latest versions of a key, newest first. */
    @Tag(16)
    record Versions(String name, int max) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ConfigViews.versions(node.configState(), this);
        }
    }

    /** The entries under a prefix. */
    @Tag(17)
    record Entries(String name, String afterKey, int max) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ConfigViews.entries(node.configState(), this);
        }
    }

    /** The changes under a prefix, or all its entries if the watch needs a reset. */
    @Tag(18)
    record Changes(String name, long after, boolean reset) implements Named {
        @Override
        public Answer answer(Engine node) {
            return ConfigViews.changes(node.configState(), this);
        }
    }

    /** A subscriber is notified of each record that changes a key under the prefix. */
    @Tag(19)
    record Prefix(String name) implements Named {
        @Override
        public Answer answer(Engine node) {
            return Answer.NONE;
        }
    }

    /** The overview of the namespace with this prefix. */
    @Tag(20)
    record Summary(String name, Optional<List<String>> listed) implements Named {
        @Override
        public Answer answer(Engine node) {
            return OverviewViews.answer(node, this);
        }
    }

    /** The voters' time in Unix milliseconds, once the node has measured it. */
    @Tag(21)
    record Time() implements Query {
        @Override
        public Answer answer(Engine node) {
            return node.jobs().timeForClient();
        }
    }

    @Tag(22)
    record UsedBytes() implements Query {
        @Override
        public Answer answer(Engine node) {
            return Answer.of(node.client().state().usedBytes());
        }
    }

    /** A refusal if an older session of the application has another namespace; else 0. */
    @Tag(23)
    record NamespaceConflict(long session, Application application) implements Query {
        @Override
        public Answer answer(Engine node) {
            Applications applications = node.client().state().applications();
            long own = applications.of(session).equals(application) ? session : 0;
            Refusal conflict = applications.checkNamespace(own, application);
            return conflict == null ? Answer.of(0) : Answer.refused(conflict);
        }
    }

    @Tag(24)
    record LimitBytes() implements Query {
        @Override
        public Answer answer(Engine node) {
            return Answer.of(node.client().heap().limit());
        }
    }
}
