package io.zab.recipes.sim;

import static io.zab.recipes.sim.LoadRun.MILLISECOND;
import static io.zab.recipes.sim.LoadRun.PAYLOAD_BYTES;
import static io.zab.recipes.sim.LoadRun.SCALE;
import static io.zab.recipes.sim.LoadRun.SECOND;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.remote.ClientSettings;
import io.zab.recipes.queue.QueueOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** What goes on beside a {@link Bystander}. The seed chooses the sizes, the times and the nodes. */
enum LoadKind {
    /** The bystander's node or another one writes small records until it is refused, backs off and repeats that. */
    IMPORT(16) {
        @Override
        void start(LoadRun run) {
            LoadNode node = run.anyNode();
            LoadNode own = run.random.nextBoolean() ? node : run.anyNode();
            Bystander bystander = new Bystander(run, own.recipes.engine());
            if (own == node) {
                // The node accepts its whole limit until the backlog has stood for a second, and keeps the order.
                bystander.queuesFor(2 * SECOND + LoadNode.REQUESTS_MAX * LoadNode.COMMAND_NANOS);
            }
            long backOff = run.random.nextLong(5, 90) * MILLISECOND;
            run.after(
                    SECOND,
                    () -> run.every(backOff, () -> {
                        while (node.tryWrite(1)) {}
                    }));
        }
    },
    /** A node proposes one batch of 4 to 8 s of work, in commands of 1 to 200 ms. A stream of cheap writes may precede it. */
    SLOW_BATCH(18) {
        @Override
        void start(LoadRun run) {
            LoadNode node = run.anyNode();
            long cost = (long) (MILLISECOND * Math.pow(200, run.random.nextDouble()));
            long size = run.random.nextLong(4 * SECOND, 8 * SECOND) / cost;
            long stream = run.random.nextInt(3) * 5;
            new Bystander(run, run.anyNode().recipes.engine()).queuesFor(3 * SECOND + size * cost * 5 / 4);
            run.every(50 * MILLISECOND, () -> LongStream.range(0, stream).forEach(_ -> node.tryWrite(1)));
            run.expectTransfers(17 * SECOND, 0);
            long[] applied = {0};
            run.after(
                    3 * SECOND,
                    () -> LongStream.range(0, size).forEach(_ -> node.tryWriteCosting(cost, () -> applied[0]++)));
            run.after(
                    5 * SECOND + size * cost * 5 / 4,
                    () -> run.check(
                            applied[0] == size,
                            "FinishesItsBatch",
                            "only " + applied[0] + " of " + size + " commands of " + cost / 1000
                                    + " microseconds were applied"));
        }
    },
    /** Only the leader is slow, and keeps asking for the bystander's free lock. It must hand over once. */
    LAGGING_LEADER(28) {
        @Override
        void start(LoadRun run) {
            run.second.slow = run.third.slow = () -> false;
            bystanderAt(run, run.random.nextBoolean() ? run.second : run.third).queuesFor(11 * SECOND);
            repeat(run, () -> run.leader.recipes.engine().lock("free").acquire().thenCompose(Hold::release));
            writeBacklog(run, SECOND, 25 * SECOND);
            run.expectTransfers(27 * SECOND, 1);
        }
    },

    /** The leader is cut from a follower, in one or both directions, and the bystander is on either. The leader must hand over once. */
    CUT_FOLLOWER(14) {
        @Override
        void start(LoadRun run) {
            new Bystander(run, (run.random.nextInt(4) > 0 ? run.second : run.leader).recipes.engine());
            int directions = run.random.nextInt(1, 4);
            run.after(run.random.nextLong(SECOND, 4 * SECOND), () -> {
                if (directions != 1) {
                    run.control.blockLink(run.leader.id(), run.second.id());
                }
                if (directions != 2) {
                    run.control.blockLink(run.second.id(), run.leader.id());
                }
            });
            run.expectTransfers(13 * SECOND, 1);
        }
    },

    /** Each node is slow while it leads. The leadership must not return to the first. */
    LAG_FOLLOWS_LEADER(70) {
        @Override
        void start(LoadRun run) {
            run.nodes().forEach(node -> node.slow = () -> node.recipes.isLeading() && run.now() < 70 * SECOND);
            long cost = run.random.nextLong(300, 600) * MILLISECOND;
            run.every(100 * MILLISECOND, () -> run.anyNode().tryWriteCosting(cost, () -> {}));
            run.expectTransfers(69 * SECOND, 2);
        }
    },

    /** A follower or its client gets a message behind a backlog, and the leader takes it if that lease ends. */
    LAGGING_CONSUMER(14) {
        @Override
        void start(LoadRun run) {
            run.leader.slow = run.second.slow = () -> false;
            Duration lease = Duration.ofMillis(run.random.nextLong(1000, 3000));
            Set<Long> seen = new HashSet<>();
            boolean[] repeated = {false};
            Consumer<Engine> take = zab -> repeat(
                    run,
                    () -> zab.queue("mail", Codec.strings(), QueueOptions.defaults())
                            .take(lease, Duration.ofMinutes(1))
                            .thenCompose(taken -> {
                                repeated[0] |= !seen.add(taken.orElseThrow().id())
                                        && taken.orElseThrow().attempt() == 1;
                                return taken.orElseThrow().ack();
                            }));
            take.accept(
                    run.random.nextInt(3) > 0
                            ? run.third.recipes.engine()
                            : new LoadClient(run, run.third, "bystander").zab);
            run.after(SECOND, () -> take.accept(run.leader.recipes.engine()));
            writeBacklog(run, 2 * SECOND, run.random.nextLong(2 * SECOND, 5 * SECOND));
            run.after(2600 * MILLISECOND, () -> {
                var _ = run.second
                        .recipes
                        .engine()
                        .queue("mail", Codec.strings(), QueueOptions.defaults())
                        .offer("reminder");
                run.after(10 * MILLISECOND, () -> run.second.tryWriteCosting(200 * MILLISECOND, () -> {}));
            });
            run.after(
                    13 * SECOND,
                    () -> run.check(
                            seen.size() == 1 && !repeated[0],
                            "FirstAttemptIsNew",
                            "a message was lost, or arrived again as attempt 1"));
        }
    },

    /** The delay on the leader's links rises to between 100 and 550 ms each way, so gradually that the leader stays. */
    SLOW_LEADER(20) {
        @Override
        void start(LoadRun run) {
            long delay = run.random.nextLong(100, 550) * MILLISECOND;
            LoadNode node = run.anyNode();
            // A follower serves clients only while a read, which takes two round trips, fits into two follower
            // timeouts.
            boolean servesClients = node == run.leader || delay <= 450 * MILLISECOND;
            (servesClients ? bystanderAt(run, node) : new Bystander(run, node.recipes.engine())).expectNoWrites();
            IntStream.rangeClosed(1, 4)
                    .forEach(step -> run.after(
                            step * SECOND,
                            () -> run.control.shapeLinks(run.leader.id(), delay * step / 4, (100 << 20) / SCALE)));
            run.every(run.random.nextLong(10, 1000) * MILLISECOND, () -> run.second.tryWrite(1));
        }
    },
    /** The leader writes 4 to 16 MiB/s, and the bystander's voter is 40 to 160 ms away. */
    DISTANT_VOTER(12) {
        @Override
        void start(LoadRun run) {
            run.control.shapeLinks(run.third.id(), run.random.nextLong(20, 80) * MILLISECOND, (100 << 20) / SCALE);
            new Bystander(run, run.third.recipes.engine());
            writeLargeRecords(run, run.random.nextInt(4, 17));
        }
    },
    /** The leader writes more than the link of one follower carries. The bystander uses another node. */
    NARROW_LINK(10) {
        @Override
        void start(LoadRun run) {
            run.control.shapeLinks(run.third.id(), 0, (run.random.nextInt(1, 4) << 20) / SCALE);
            bystanderAt(run, run.random.nextBoolean() ? run.leader : run.second);
            writeLargeRecords(run, run.random.nextInt(4, 9));
        }
    },
    /** One follower's disk stalls, and the other follower loses power during a write. Holds need no disk. */
    DEAD_FOLLOWER(10) {
        @Override
        void start(LoadRun run) {
            Bystander bystander = new Bystander(run, run.leader.recipes.engine());
            run.every(run.random.nextLong(5, 50) * MILLISECOND, () -> run.leader.tryWrite(1));
            run.after(SECOND, () -> run.control.stallDisk(run.third.id(), 9 * SECOND));
            run.after(run.random.nextLong(2 * SECOND, 4 * SECOND), () -> {
                bystander.expectNoWrites();
                run.control.powerOff(run.second.id());
            });
        }
    },
    /** Clients of another token write as fast as they can. */
    FLOOD(8) {
        @Override
        void start(LoadRun run) {
            LoadNode server = run.anyNode();
            bystanderAt(run, server);
            int inFlight = 1 << run.random.nextInt(4, 10);
            neighbours(
                    run,
                    server,
                    run.random.nextInt(1, 8),
                    client -> IntStream.range(0, inFlight)
                            .forEach(_ -> repeat(
                                    run, () -> client.zab.counter("flood").addAndGet(1))));
        }
    },
    /** Clients of another token list many keys again and again. */
    LIST(8) {
        @Override
        void start(LoadRun run) {
            LoadNode server = run.anyNode();
            bystanderAt(run, server);
            writeKeys(run, server, 500);
            neighbours(
                    run,
                    server,
                    run.random.nextInt(5, 60),
                    client -> repeat(run, () -> client.zab.config().list("key", "", 500)));
        }
    },
    /** Clients of another token watch keys that keep changing. Half of them stop reading. */
    WATCH(10) {
        @Override
        void start(LoadRun run) {
            LoadNode server = run.anyNode();
            bystanderAt(run, server);
            run.every(SECOND, () -> writeKeys(run, server, 50));
            neighbours(run, server, run.random.nextInt(5, 60), client -> {
                watch(client.zab, "key", () -> {});
                run.after(run.random.nextLong(3 * SECOND), () -> client.deaf = run.random.nextBoolean());
            });
        }
    },
    /** Another token's watches fill or exceed its account. The bystander then starts fewer than its own share. */
    MANY_WATCHES(22) {
        @Override
        void start(LoadRun run) {
            LoadNode server = run.anyNode();
            Bystander bystander = new Bystander(run, new LoadClient(run, server, "bystander").zab);
            neighbours(
                    run, server, run.random.nextInt(2, 6), client -> watchKeys(client.zab, 38_000 / SCALE, () -> {}));
            int own = run.random.nextInt(20_000, 65_000) / SCALE;
            int[] begun = {0};
            run.after(3 * SECOND, () -> watchKeys(bystander.zab, own, () -> begun[0]++));
            run.after(
                    20 * SECOND,
                    () -> run.check(
                            begun[0] == own && bystander.zab.process().views().describeSuspendedSubscriptions() == null,
                            "KeepsItsWatches",
                            begun[0] + " of the bystander's " + own + " watches began, or some were suspended"));
        }
    },
    /** Hundreds of clients of another token start, with the same jobs. */
    DEPLOY(12) {
        @Override
        void start(LoadRun run) {
            LoadNode server = run.anyNode();
            bystanderAt(run, server);
            int jobs = run.random.nextInt(1, 6);
            neighbours(
                    run,
                    server,
                    run.random.nextInt(100, 250),
                    client -> IntStream.range(0, jobs)
                            .forEach(i ->
                                    Bystander.startJob(run, client.zab, "job" + i, Duration.ofHours(1), () -> {})));
        }
    },
    /** A client that holds a lock stops reading, and so loses its hold. The bystander must then get that lock. */
    DEAF_HOLDER(6 + 3 * ClientSettings.DEFAULT_LEASE.toSeconds()) {
        @Override
        void start(LoadRun run) {
            Bystander bystander = bystanderAt(run, run.anyNode());
            LoadClient holder = new LoadClient(run, run.anyNode(), "neighbour");
            CompletableFuture<Hold> first = holder.zab.lock("shared").acquire();
            run.after(run.random.nextLong(SECOND, 3 * SECOND), () -> {
                holder.deaf = true;
                CompletableFuture<Hold> next = bystander.zab.lock("shared").acquire();
                run.after(
                        3 * ClientSettings.DEFAULT_LEASE.toNanos(),
                        () -> run.check(
                                first.isDone() && next.isDone() && !next.isCompletedExceptionally(),
                                "GetsAFreeLock",
                                "a client that does not read kept its lock for three leases"));
            });
        }
    };

    /** The length of the load. */
    final long seconds;

    LoadKind(long seconds) {
        this.seconds = seconds;
    }

    /** Starts the bystander and the load. */
    abstract void start(LoadRun run);

    /** Parses names that are separated by commas. An empty text selects all kinds. */
    static List<LoadKind> parse(String names) {
        return names.isEmpty()
                ? List.of(values())
                : Arrays.stream(names.toUpperCase(Locale.ROOT).split(","))
                        .map(LoadKind::valueOf)
                        .toList();
    }

    /** Starts a bystander in the node, or as one of its clients. */
    private static Bystander bystanderAt(LoadRun run, LoadNode node) {
        return new Bystander(
                run, run.random.nextBoolean() ? node.recipes.engine() : new LoadClient(run, node, "bystander").zab);
    }

    /** Starts clients in the run's third second. */
    private static void neighbours(LoadRun run, LoadNode server, int count, Consumer<LoadClient> work) {
        for (int i = 0; i < count; i++) {
            run.after(
                    run.random.nextLong(2 * SECOND, 3 * SECOND),
                    () -> work.accept(new LoadClient(run, server, "neighbour")));
        }
    }

    private static void repeat(LoadRun run, Supplier<CompletableFuture<?>> call) {
        var _ = call.get()
                .whenComplete(
                        (_, failure) -> run.after(failure == null ? 1 : 100 * MILLISECOND, () -> repeat(run, call)));
    }

    /** Writes this much work for the slow nodes within half a second. */
    static void writeBacklog(LoadRun run, long afterNanos, long workNanos) {
        for (int i = 0; i < 100; i++) {
            run.after(afterNanos + i * 5 * MILLISECOND, () -> run.second.tryWriteCosting(workNanos / 100, () -> {}));
        }
    }

    private static void writeLargeRecords(LoadRun run, int mibPerSecond) {
        long gap = SECOND * PAYLOAD_BYTES * SCALE / (mibPerSecond << 20);
        run.after(SECOND, () -> run.every(gap, () -> run.leader.tryWrite(PAYLOAD_BYTES)));
    }

    private static void writeKeys(LoadRun run, LoadNode node, int count) {
        byte[] value = new byte[run.random.nextInt(1, 100)];
        for (int i = 0; i < count; i++) {
            var _ = node.recipes.engine().config().put("key" + i, value);
        }
    }

    private static void watchKeys(Engine zab, int count, Runnable onReset) {
        IntStream.range(0, count).forEach(i -> watch(zab, "key" + i + "/", onReset));
    }

    private static void watch(Engine zab, String prefix, Runnable onReset) {
        zab.config().watch(prefix, new Watcher() {
            @Override
            public void onReset(List<Entry> entries) {
                onReset.run();
            }

            @Override
            public void onChanges(List<Change> changes) {}
        });
    }
}
