package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.testkit.internal.Bytes;
import io.zab.testkit.sim.Fault;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which bugs the public simulation API finds in a user's state machine. */
@Tag("long")
class SimulationTest {
    private static final int SEEDS = 20;

    /** Sums payload bytes. Subclasses add bugs. */
    private static class Sum implements StateMachine {
        long sum;
        long count;

        @Override
        public byte[] apply(Transaction transaction) {
            sum += transaction.payload().get();
            count++;
            return new byte[] {(byte) sum};
        }

        @Override
        public Snapshot snapshot() {
            long sumNow = sum;
            long countNow = count;
            return out -> write(out, sumNow, countNow);
        }

        final void write(DataOutputStream out, long... values) throws IOException {
            for (long value : values) {
                out.writeLong(value);
            }
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            sum = in.readLong();
            count = in.readLong();
        }
    }

    @Test
    void deterministicStateMachinePassesUnderAllFaults() {
        SimulationReport report = sum(Sum::new).threads(2).build().run(60);
        assertThat(report.runs()).isEqualTo(60);
        assertThat(report.transactions()).isGreaterThan(1000);
    }

    @Test
    void detectsRandomNumberInApply() {
        class Random extends Sum {
            @Override
            public byte[] apply(Transaction transaction) {
                sum += Math.random() < 0.5 ? 1 : 0;
                return super.apply(transaction);
            }
        }
        assertThat(failure(Random::new).broken()).startsWith("Determinism (").contains("random numbers");
    }

    @Test
    void detectsWallClockInApply() {
        class Clock extends Sum {
            @Override
            public byte[] apply(Transaction transaction) {
                sum = System.currentTimeMillis();
                return new byte[0];
            }
        }
        assertThat(failure(Clock::new).broken()).startsWith("Determinism").contains("clocks");
    }

    @Test
    void detectsSnapshotThatOmitsState() {
        class PartialSnapshot extends Sum {
            @Override
            public Snapshot snapshot() {
                long sumNow = sum;
                return out -> write(out, sumNow, 0);
            }

            @Override
            public byte[] apply(Transaction transaction) {
                super.apply(transaction);
                return new byte[] {(byte) count};
            }
        }
        assertThat(failure(PartialSnapshot::new).broken())
                .startsWith("Determinism (twin)")
                .contains("on one instance and");
    }

    @Test
    void detectsSnapshotOfLiveState() {
        class Live extends Sum {
            @Override
            public Snapshot snapshot() {
                return out -> write(out, sum, count);
            }
        }
        assertThat(failure(Live::new).broken())
                .startsWith("StateMachine (snapshot)")
                .contains("immutable view");
    }

    @Test
    void detectsRestoreThatKeepsOldState() {
        class Adding extends Sum {
            @Override
            public void restore(DataInputStream in) throws IOException {
                sum += in.readLong();
                count = in.readLong();
            }
        }
        SimulationBuilder<Sum> slow = sum(Adding::new).snapshotEvery(5);
        assertThat(catchThrowableOfType(
                                SimulationFailure.class, () -> slow.build().run(200))
                        .broken())
                .startsWith("Determinism (restore)")
                .contains("replace the whole state");
    }

    @Test
    void failedCheckReportsLocationAndReplay() {
        Simulation<Sum> simulation = sum(Sum::new)
                .checkEach(one -> assertThat(one.sum).isLessThan(300))
                .shrinkFor(Duration.ofSeconds(30))
                .build();

        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(SEEDS));

        assertThat(failure.broken())
                .matches("(?s)Check \\(SimulationTest\\.java:\\d+\\): peer .*")
                .contains("after ")
                .contains("300");
        assertThat(failure).hasMessageContaining("replay with: simulation.replay(\"" + failure.replay() + "\")");
        assertThat(failure.timeline().lines()).hasSizeLessThan(70);
        assertThatThrownBy(() -> simulation.replay(failure.replay()))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageStartingWith(failure.broken());
    }

    @Test
    void finalCheckSeesAllPeersWithEqualState() {
        int[] runs = {0};
        sum(Sum::new)
                .peers(3)
                .faults(Fault.KILL, Fault.PARTITION, Fault.HEAL)
                .checkAtEnd(all -> {
                    runs[0]++;
                    assertThat(all).hasSize(3);
                    assertThat(all).extracting(one -> one.count).containsOnly(all.get(0).count);
                })
                .build()
                .run(60);
        assertThat(runs[0]).isEqualTo(60);
    }

    /** The failure occurs after the last event, so the replay options must not stop the run earlier. */
    @Test
    void replayReproducesFailureOfFinalCheck() {
        Simulation<Sum> simulation = sum(Sum::new)
                .checkAtEnd(_ -> {
                    throw new AssertionError("never enough");
                })
                .build();
        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(SEEDS));
        assertThat(failure.broken())
                .startsWith("Check (SimulationTest.java:")
                .endsWith("): at the end of the run: never enough");
        assertThatThrownBy(() -> simulation.replay(failure.replay()))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageStartingWith(failure.broken());
    }

    /** Shrinking to one peer would fail the size check, which is a different failure. */
    @Test
    void shrinkingKeepsTheSameFailedCheck() {
        Simulation<Sum> simulation = sum(Sum::new)
                .peers(3)
                .checkAtEnd(all -> {
                    assertThat(all).hasSize(3);
                    assertThat(all).extracting(one -> one.count).containsOnly(-1L);
                })
                .build();
        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(SEEDS));
        assertThat(failure.broken()).contains("-1L").doesNotContain("size");
    }

    @Test
    void zeroShrinkTimeReportsTheOriginalFailure() {
        Simulation<Sum> simulation = sum(Sum::new)
                .checkAtEnd(all -> assertThat(all).isEmpty())
                .shrinkFor(Duration.ZERO)
                .build();
        assertThatThrownBy(() -> simulation.run(1))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("; 0 runs");
    }

    @Test
    void timeLimitedRunEnds() {
        SimulationReport report = sum(Sum::new).threads(2).build().run(1_000, Duration.ofMillis(50));
        assertThat(report.runs()).isPositive();
    }

    @Test
    void interruptStopsFurtherSeeds() {
        Simulation<Sum> simulation = sum(Sum::new)
                .checkAtEnd(_ -> Thread.currentThread().interrupt())
                .build();
        assertThatThrownBy(() -> simulation.run(1, Long.MAX_VALUE)).hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    /** With the small chunks that zab's own runs use, the transfer would exceed the liveness time limit. */
    @Test
    void largeSnapshotTransfersInTime() {
        byte[] paddingBytes = new byte[1 << 20];
        class Large extends Sum {
            @Override
            public Snapshot snapshot() {
                long sumNow = sum;
                long countNow = count;
                return out -> {
                    write(out, sumNow, countNow);
                    out.write(paddingBytes);
                };
            }

            @Override
            public void restore(DataInputStream in) throws IOException {
                super.restore(in);
                in.skipNBytes(paddingBytes.length);
            }
        }
        sum(Large::new)
                .digest(one -> new byte[] {(byte) one.sum, (byte) one.count})
                .snapshotEvery(5)
                .shrinkFor(Duration.ZERO)
                .build()
                .run(8);
    }

    @Test
    void unboundedSeedRangeStopsAtFirstFailure() {
        Simulation<Sum> simulation =
                sum(Sum::new).checkAtEnd(all -> assertThat(all).isEmpty()).build();
        assertThatThrownBy(() -> simulation.run(1, Long.MAX_VALUE)).isInstanceOf(SimulationFailure.class);
    }

    /** For example, the time at which it was written. */
    @Test
    void customDigestAllowsDifferentSnapshotBytes() {
        class Stamped extends Sum {
            private static long written;

            @Override
            public Snapshot snapshot() {
                long sumNow = sum;
                long countNow = count;
                return out -> write(out, sumNow, countNow, ++written);
            }

            @Override
            public void restore(DataInputStream in) throws IOException {
                super.restore(in);
                in.skipNBytes(Long.BYTES);
            }
        }
        sum(Stamped::new)
                .digest(one -> new byte[] {(byte) one.sum, (byte) one.count})
                .build()
                .run(SEEDS);
    }

    @Test
    void reportsExceptionFromApply() {
        class Throwing extends Sum {
            @Override
            public byte[] apply(Transaction transaction) {
                throw new ArithmeticException("too much");
            }
        }
        assertThat(failure(Throwing::new).broken())
                .startsWith("StateMachine (throws)")
                .contains("apply of 1:")
                .contains("too much");
    }

    /** The report includes the seed and replay options, as for any other failure. */
    @Test
    void reportsAssertionErrorFromSnapshot() {
        class Asserting extends Sum {
            @Override
            public Snapshot snapshot() {
                throw new AssertionError("not so");
            }
        }
        assertThat(failure(Asserting::new).getMessage())
                .startsWith("StateMachine (throws)")
                .contains("snapshot()", "not so", "seed=");
    }

    @Test
    void attributesFactoryExceptionToTheApplication() {
        assertThat(failure(() -> {
                            throw new IllegalStateException("no database");
                        })
                        .broken())
                .startsWith("StateMachine (throws)")
                .contains("stateMachine(...)", "no database");
    }

    @Test
    void attributesNullRequestToTheApplication() {
        Simulation<Sum> simulation =
                sum(Sum::new).requests(_ -> null).shrinkFor(Duration.ZERO).build();
        assertThatThrownBy(() -> simulation.run(SEEDS))
                .hasMessageStartingWith("StateMachine (null): requests(...) returned null");
    }

    @Test
    void buildReportsAllInvalidSettings() {
        assertThatThrownBy(() -> Simulation.builder().peers(9).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("stateMachine(...)")
                .hasMessageContaining("requests(...)")
                .hasMessageContaining("peers is 9");
    }

    @Test
    void sameSeedProducesSameState() {
        byte[][] states = {new byte[0], new byte[0]};
        for (int i = 0; i < 2; i++) {
            int turn = i;
            sum(Sum::new)
                    .checkAtEnd(all -> states[turn] = Bytes.ofSnapshot(all.get(0)))
                    .build()
                    .replay("seed=7");
        }
        assertThat(states[0]).hasSize(16);
        assertThat(Arrays.equals(states[0], states[1])).isTrue();
    }

    private static SimulationBuilder<Sum> sum(Supplier<Sum> machine) {
        return Simulation.builder()
                .stateMachine(machine)
                .requests(random -> new byte[] {(byte) random.nextInt(100)})
                .shrinkFor(Duration.ofSeconds(1));
    }

    private static SimulationFailure failure(Supplier<Sum> machine) {
        Simulation<Sum> simulation = sum(machine).build();
        return catchThrowableOfType(SimulationFailure.class, () -> simulation.run(SEEDS));
    }
}
