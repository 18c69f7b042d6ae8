package io.zab.recipes.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.command.Acquire;
import io.zab.recipes.internal.format.command.AheadBatch;
import io.zab.recipes.internal.format.command.Announce;
import io.zab.recipes.internal.format.command.AnnounceOrigin;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.format.command.BarrierCommand;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.CounterCommand;
import io.zab.recipes.internal.format.command.DeleteBatch;
import io.zab.recipes.internal.format.command.DeliveryCommand;
import io.zab.recipes.internal.format.command.EndLingering;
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
import io.zab.recipes.internal.format.command.TakeAhead;
import io.zab.recipes.internal.format.command.Tick;
import io.zab.recipes.internal.format.command.TimedOfferCommand;
import io.zab.recipes.internal.format.command.TracedOffer;
import io.zab.recipes.internal.format.command.UnlaunchedRunCommand;
import io.zab.recipes.internal.format.command.UpgradeCommand;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.state.job.JobState;
import io.zab.recipes.internal.state.lock.LockState;
import io.zab.recipes.internal.state.queue.QueueState;
import io.zab.recipes.internal.state.work.WorkState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No command from any node makes the state machine throw, and a restored state behaves like the original. */
@Tag("long")
class ArbitraryCommandsTest {
    /** The command types, by the code of their part. */
    private static final SortedMap<Integer, Class<?>> COMMANDS = new TreeMap<>(Map.ofEntries(
            Map.entry(0, Tick.class),
            Map.entry(72, BudgetCommand.class),
            Map.entry(1, SessionCommand.class),
            Map.entry(2, Acquire.class),
            Map.entry(3, QueueCommand.class),
            Map.entry(4, ConfigCommand.class),
            Map.entry(5, WorkCommand.class),
            Map.entry(6, CounterCommand.class),
            Map.entry(7, LatchCommand.class),
            Map.entry(8, BarrierCommand.class),
            Map.entry(16, JobCommand.class),
            Map.entry(32, UpgradeCommand.class),
            Map.entry(35, AttemptCommand.class),
            Map.entry(51, TimedOfferCommand.class),
            Map.entry(52, Announce.class),
            Map.entry(64, UpgradeCommand.class),
            Map.entry(67, DeliveryCommand.class),
            Map.entry(68, AnnounceOrigin.class),
            Map.entry(48, UnlaunchedRunCommand.class),
            Map.entry(90, InstanceCommand.class),
            Map.entry(91, FailWithFrames.class),
            Map.entry(92, DeleteBatch.class),
            Map.entry(97, RetryCommand.class),
            Map.entry(104, KeyChange.class),
            Map.entry(105, TracedOffer.class),
            Map.entry(110, TakeAhead.class),
            Map.entry(114, AheadBatch.class),
            Map.entry(118, EndLingering.class),
            Map.entry(18, LockCommand.class),
            Map.entry(19, OwnBoundsCommand.class),
            Map.entry(21, NamedWorkerCommand.class)));

    /** Jobs need several steps before a command has an effect, so they are drawn more often. */
    private static final Integer[] CODES =
            Stream.concat(COMMANDS.keySet().stream(), Stream.of(16, 16, 16, 2)).toArray(Integer[]::new);

    private final ScriptedCluster engines = new ScriptedCluster();
    private Random random;
    private long counter;
    private int peer;
    private int code;
    private ReplicatedState live;

    @Test
    void arbitraryCommandsNeverThrowAndRefusalsChangeNothing() throws Exception {
        Set<Class<?>> accepted = new HashSet<>();
        List<Class<?>> rare = List.of(
                JobCommand.Finish.class,
                Announce.class,
                AttemptCommand.ConsumerTake.class,
                TimedOfferCommand.Release.class,
                LockCommand.Revoke.class,
                OwnBoundsCommand.KeyedOffer.class,
                NamedWorkerCommand.JoinAs.class);
        for (int seed = 0; seed < (accepted.containsAll(rare) ? 10 : 50); seed++) {
            random = new Random(seed);
            counter = 0;
            live = newState();
            ReplicatedState restored = newState();
            for (int i = 0; i < 1000; i++) {
                peer = 1 + random.nextInt(2);
                code = pick(CODES);
                Object command = arbitrary(COMMANDS.get(code), "");
                byte[] record = record(command);
                Transaction transaction =
                        new Transaction(Zxid.of(1, ++counter), PeerId.of(peer), Instant.EPOCH, ByteBuffer.wrap(record));
                byte[] before = tables(live);
                Object result = live.apply(record, transaction);
                String where = "seed " + seed + ", " + command;
                assertThat(restored.apply(record, transaction)).as(where).isEqualTo(result);
                assertThat(Arrays.equals(tables(restored), tables(live)))
                        .as(where)
                        .isTrue();
                if (result instanceof Refusal) {
                    assertThat(Arrays.equals(tables(live), before)).as(where).isTrue();
                } else if (!Arrays.equals(tables(live), before)) {
                    accepted.add(command.getClass());
                }
                if (i % 7 == 0) {
                    restored.read(new DataInputStream(new ByteArrayInputStream(snapshot(live))))
                            .run();
                }
            }
        }
        assertThat(accepted)
                .as("kinds of command that changed the state")
                .hasSizeGreaterThan(30)
                .containsAll(rare);
    }

    private ReplicatedState newState() {
        engines.restart(2);
        return engines.node(2).recipes.state();
    }

    private static byte[] snapshot(ReplicatedState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    /** The snapshot without its version and zxid. */
    private static byte[] tables(ReplicatedState state) throws IOException {
        byte[] snapshot = snapshot(state);
        return Arrays.copyOfRange(snapshot, Integer.BYTES + Long.BYTES, snapshot.length);
    }

    private byte[] record(Object command) {
        byte[] record = Records.encode((Command) command);
        record[0] = (byte) code; // The upgrades share a type.
        return switch (random.nextInt(30)) {
            case 0 -> Arrays.copyOf(record, random.nextInt(record.length + 2));
            case 1 -> {
                record[random.nextInt(record.length)] = (byte) random.nextInt();
                yield record;
            }
            default -> record;
        };
    }

    /** Prefers values that exist in the state, so that commands get past the first check. */
    private Object arbitrary(Type type, String name) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType list) {
            List<Object> elements = new ArrayList<>();
            for (int left = random.nextInt(4); left > 0; left--) {
                elements.add(arbitrary(list.getActualTypeArguments()[0], name));
            }
            return elements;
        }
        Class<?> plain = (Class<?>) type;
        boolean odd = random.nextInt(25) == 0;
        if (plain.isSealed() && plain.isInterface()) {
            return arbitrary(pick(plain.getPermittedSubclasses()), name);
        } else if (plain.isRecord()) {
            RecordComponent[] components = plain.getRecordComponents();
            Object[] values = new Object[components.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = arbitrary(components[i].getGenericType(), components[i].getName());
            }
            Constructor<?> constructor = plain.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } else if (plain.isEnum()) {
            return odd || plain != Kind.class
                    ? pick(plain.getEnumConstants())
                    : pick(Kind.LOCK, Kind.SEMAPHORE, Kind.SEMAPHORE);
        } else if (plain == long.class || plain == Long.class) {
            return odd ? pick(-1L, 0L, Long.MIN_VALUE, Long.MAX_VALUE) : arbitraryLong(name);
        } else if (plain == int.class) {
            return odd
                    ? pick(-1, 0, Integer.MIN_VALUE, Integer.MAX_VALUE)
                    : name.startsWith("max") ? 2 : 1 + random.nextInt(2);
        } else if (plain == String.class) {
            return odd
                    ? pick("", "x".repeat(600), "name")
                    : name + random.nextInt(name.equals("name") && code != 16 ? 12 : 2);
        }
        return plain == boolean.class ? random.nextBoolean() : new byte[random.nextInt(3)];
    }

    private long arbitraryLong(String name) {
        List<Session> own = live.sessions().matching(session -> session.peer() == peer);
        Session session = own.isEmpty() ? null : own.get(own.size() - 1);
        List<Long> known = new ArrayList<>(List.of(0L));
        ((QueueState) live.part(3))
                .messages()
                .forEach(row -> known.add(name.equals("token") ? row.value().token() : row.key()));
        ((WorkState) live.part(5))
                .items()
                .forEach(row -> known.add(name.equals("token") ? row.value().token() : row.key()));
        ((LockState) live.part(2))
                .requests()
                .forEach(row -> known.add(row.value().token()));
        List<Long> revisions = new ArrayList<>();
        JobState jobs = (JobState) live.part(16);
        if (code == 16) {
            known.retainAll(List.of(0L));
            jobs.jobs().forEach(row -> {
                revisions.add(row.value().revision());
                jobs.status(row.key())
                        .currentRun()
                        .ifPresent(run -> known.addAll(Collections.nCopies(20, run.token())));
            });
        }
        return switch (name) {
            case "revision" -> revisions.isEmpty() ? 0 : revisions.get(random.nextInt(revisions.size()));
            case "occurrence" -> random.nextInt(20);
            case "next" -> 20 + random.nextInt(20);
            case "epoch" -> 1;
            case "bytes", "capacity" -> random.nextInt(10) == 0 ? 20_000 : 1 << 30;
            case "storeBytes" -> random.nextInt(1000);
            case "time" -> counter;
            case "seen" -> live.zxid();
            case "session" -> session == null ? 0 : session.id();
            case "suspicion" -> session == null ? 0 : session.suspicion();
            case "request" -> code == 16 ? 4 : random.nextInt(4);
            case "nonce", "key" -> random.nextInt(3);
            case "maxBytes", "restNanos", "leaseNanos", "graceNanos", "retentionNanos" -> 30;
            case "delayNanos", "delta", "expected", "value" -> random.nextInt(3);
            default -> known.get(random.nextInt(known.size()));
        };
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
