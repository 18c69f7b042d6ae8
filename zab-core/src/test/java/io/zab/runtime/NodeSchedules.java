package io.zab.runtime;

import static io.zab.runtime.Schedules.require;
import static io.zab.runtime.Schedules.start;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks under Fray the close of a whole node, which is the only voter, while a caller makes requests. */
public final class NodeSchedules {
    private static final class Counter implements TypedStateMachine<Long, Long> {
        private long value;

        @Override
        public Long apply(Long step, Transaction transaction) {
            value += step;
            return value;
        }

        @Override
        public Snapshot snapshot() {
            long copy = value;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            value = in.readLong();
        }
    }

    public void closeEndsEveryRequest() throws Exception {
        Mount<Long, Long, Counter> counter = Mount.of(1, "counter", 1, Codec.longs(), new Counter());
        ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1))
                .outstandingMax(16, 64 << 20) // The close visits a slot for each, and each visit is a step.
                .mount(counter)
                .start();
        node.awaitMountsActive(Duration.ofMinutes(1));
        List<CompletableFuture<Long>> requests = new ArrayList<>();
        Thread caller = start(() -> {
            for (int i = 0; i < 3; i++) {
                requests.add(counter.propose(1L));
                requests.add(counter.read(state -> state.value));
            }
        });
        CompletableFuture<Long> own = counter.propose(1L);
        node.close();
        caller.join();
        requests.add(own);

        for (CompletableFuture<Long> request : requests) {
            require(request.isDone(), "a request is still open after the close");
            Object outcome = request.handle((value, failure) -> failure == null ? value : failure)
                    .join();
            require(
                    outcome instanceof Long
                            || outcome instanceof NotAppliedException
                            || outcome instanceof OutcomeUnknownException,
                    "a request has ended with " + outcome);
        }
    }
}
