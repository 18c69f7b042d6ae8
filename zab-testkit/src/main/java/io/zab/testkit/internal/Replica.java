package io.zab.testkit.internal;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.ComparableState;
import io.zab.Mount;
import io.zab.OnDiskState;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.VersionedSchema;
import io.zab.ZabNodeBuilder;
import io.zab.storage.RestoreFailures;
import io.zab.storage.WholeRestore;
import io.zab.storage.disk.InMemoryDisk;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a state machine, typed or not.
 *
 * @param id the mount's id, or 0 for an untyped state machine
 */
public record Replica(
        int id,
        String name,
        ComparableState machine,
        Function<Transaction, @Nullable Object> applier,
        Supplier<Snapshot> snapshot,
        Loader loader) {
    public static final int APPLICATION_ID_MAX = 255;

    private static final String REJECTED = "CommandRejectedException";

    /** Precedes the version in a recorded activation, so that a history can hold it among the commands. */
    private static final ByteBuffer ACTIVATION =
            ByteBuffer.wrap("\0zab-testkit activation\0".getBytes(StandardCharsets.UTF_8));

    /** Makes a rejection a result. Its message reaches only the proposer, so it may differ between replicas. */
    public Replica {
        Function<Transaction, @Nullable Object> unguarded = applier;
        applier = transaction -> {
            try {
                return unguarded.apply(transaction);
            } catch (CommandRejectedException _) {
                return REJECTED.getBytes(StandardCharsets.UTF_8);
            }
        };
    }

    public interface Loader {
        void restore(DataInputStream in) throws IOException;
    }

    public static <C> Replica typed(int id, String name, Codec<C> codec, TypedStateMachine<C, ?> machine) {
        Function<Transaction, @Nullable Object> applier = transaction -> {
            ByteBuffer payload = transaction.payload();
            if (machine instanceof VersionedSchema schema && isActivation(payload)) {
                schema.migrateSchema(payload.getInt(ACTIVATION.limit()), transaction);
                return null;
            }
            try {
                return machine.apply(codec.decodePayload(payload.duplicate()), transaction);
            } catch (IOException e) {
                throw new UncheckedIOException("the codec cannot decode a command that it has encoded: " + e, e);
            }
        };
        return new Replica(id, name, machine, applier, machine::snapshot, machine::restore);
    }

    /** Returns the payload that makes a {@link VersionedSchema} migrate. */
    public static ByteBuffer activation(int version) {
        return ByteBuffer.allocate(ACTIVATION.limit() + Integer.BYTES)
                .put(ACTIVATION.duplicate())
                .putInt(version)
                .flip();
    }

    public static boolean isActivation(ByteBuffer payload) {
        return payload.mismatch(ACTIVATION) == ACTIVATION.limit();
    }

    /** Uses reflection, because the API deliberately gives no access to a state machine outside a read. */
    @SuppressWarnings("unchecked") // A mount ties the codec to the state machine's command type.
    public static List<Replica> allOf(ZabNodeBuilder builder) {
        Object options = Objects.requireNonNull(field(builder, "options"));
        List<Replica> all = new ArrayList<>();
        if (field(options, "stateMachine") instanceof StateMachine machine) {
            all.add(new Replica(0, "the state machine", machine, machine::apply, machine::snapshot, machine::restore));
        }
        for (Object each : (List<?>) Objects.requireNonNull(field(options, "mounts"))) {
            Mount<?, ?, ?> mount = (Mount<?, ?, ?>) each;
            var codec = (Codec<Object>) Objects.requireNonNull(field(mount, "codec"));
            var machine = (TypedStateMachine<Object, ?>) Objects.requireNonNull(field(mount, "machine"));
            all.add(typed(mount.id(), mount.toString(), codec, machine));
        }
        return all;
    }

    /** Deletes the temporary folder in which an in-memory storage keeps a database. The storage must not be used again. */
    public static void deleteDatabase(Storage storage) {
        if (field(storage, "disk") instanceof InMemoryDisk disk) {
            disk.deleteDatabase();
        }
    }

    private static @Nullable Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Use the same version of zab-testkit and zab-core", e);
        }
    }

    /** Returns whether it is one of zab's mounts, whose fields also hold the node's local state. */
    public boolean isBuiltIn() {
        return id > APPLICATION_ID_MAX;
    }

    /** An untyped state machine has no name, so its class stands for it. */
    private String label() {
        return id == 0 ? machine.getClass().getName() : name;
    }

    public boolean isOnDisk() {
        return machine instanceof OnDiskState;
    }

    /** Applies a transaction without moving its buffer's position, and describes the result. */
    public String resultOf(Transaction transaction) {
        Object result = applier.apply(new Transaction(
                transaction.zxid(),
                transaction.proposer(),
                transaction.leaderTime(),
                transaction.payload().asReadOnlyBuffer()));
        return result instanceof byte[] bytes ? Bytes.show(bytes) : StateFields.describe(result, machine);
    }

    /** Restores a snapshot, and requires that all of it is read. */
    public void restore(byte[] bytes) {
        long unread;
        try {
            unread = load(bytes);
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(
                    "restore of " + label() + " cannot read its own snapshot: " + RestoreFailures.explain(e), e);
        }
        if (unread > 0) {
            throw new AssertionError(describeUnread(unread));
        }
    }

    /** Restores a snapshot as a node does, and returns the number of bytes that stay unread. */
    public long load(byte[] bytes) throws IOException {
        return WholeRestore.run(loader::restore, new RestoreInput(bytes), () -> new RestoreInput(bytes));
    }

    public String describeUnread(long bytes) {
        return "restore of " + name + " left " + bytes + " bytes unread. Read everything that the snapshot writes";
    }
}
