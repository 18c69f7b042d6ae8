package io.zab.runtime.mount;

import io.zab.OnDiskState;
import io.zab.Snapshot;
import io.zab.StartException;
import io.zab.StateMachine;
import io.zab.TypedStateMachine;
import io.zab.concurrent.Pinned;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a state machine instance from receiving the same commands twice, from two starts or two mounts. Thread-safe. */
public final class UsedInstances {
    /** Compared by identity, which a {@code WeakHashMap} would not do. */
    private static final List<Use> USES = new ArrayList<>();

    private static final class Use extends WeakReference<Object> {
        /** The claim of the node that has it now. */
        @Nullable
        Object claim;

        boolean applied;
        boolean restored;

        Use(Object instance) {
            super(instance);
        }
    }

    private UsedInstances() {}

    /**
     * Reserves the state machines for a starting node, and returns the action that frees them.
     *
     * @param restores whether the node begins with a snapshot, which replaces their state
     * @throws StartException if one that has state is reserved already, or has the state of an earlier start
     */
    public static Runnable claim(
            @Nullable StateMachine untyped, List<MountSpec> mounts, boolean restores, String prefix) {
        return Pinned.callLocked(UsedInstances.class, () -> {
            Object claim = new Object();
            try {
                if (untyped != null) {
                    claim(untyped, claim, restores, prefix + "its state machine");
                }
                for (MountSpec mount : mounts) {
                    claim(
                            mount.machine(),
                            claim,
                            restores,
                            prefix + "the state machine of "
                                    + mount.descriptor().label());
                }
            } catch (StartException e) {
                release(claim);
                throw e;
            }
            return () -> release(claim);
        });
    }

    private static void claim(Object instance, Object claim, boolean restores, String subject) {
        Use use = useOf(instance);
        String problem = use.claim != null ? "is in use by another node or mount" : earlierState(use, restores);
        // A state that another node is about to fill may still have an empty snapshot.
        if (problem != null && hasFields(instance) && (use.claim != null || !hasEmptySnapshot(instance))) {
            throw new StartException(
                    subject + " is an instance of " + instance.getClass().getName() + " that " + problem
                            + ", so commands would count twice. Create a new instance for each start of each node");
        }
        use.claim = claim;
    }

    /** A database knows which commands it holds. */
    private static @Nullable String earlierState(Use use, boolean restores) {
        if (use.get() instanceof OnDiskState) {
            return null;
        } else if (use.applied) {
            return "has applied commands before";
        }
        return use.restored && !restores ? "has restored a snapshot before" : null;
    }

    private static boolean hasFields(Object instance) {
        return Stream.<Class<?>>iterate(instance.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
    }

    private static boolean hasEmptySnapshot(Object instance) {
        if (instance instanceof OnDiskState) {
            return false;
        }
        try {
            Snapshot state = instance instanceof StateMachine untyped
                    ? untyped.snapshot()
                    : ((TypedStateMachine<?, ?>) instance).snapshot();
            state.writeTo(new DataOutputStream(new OutputStream() {
                @Override
                public void write(int first) throws IOException {
                    throw new IOException("The snapshot is not empty");
                }
            }));
            return true;
        } catch (IOException | RuntimeException _) {
            return false;
        }
    }

    private static void release(Object claim) {
        Pinned.runLocked(
                UsedInstances.class,
                () -> USES.stream().filter(use -> claim.equals(use.claim)).forEach(use -> use.claim = null));
    }

    static synchronized void markApplied(Object instance) {
        useOf(instance).applied = true;
    }

    static synchronized void markRestored(Object instance) {
        useOf(instance).restored = true;
    }

    private static Use useOf(Object instance) {
        USES.removeIf(use -> use.refersTo(null));
        for (Use use : USES) {
            if (use.refersTo(instance)) {
                return use;
            }
        }
        Use first = new Use(instance);
        USES.add(first);
        return first;
    }
}
