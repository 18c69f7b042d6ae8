package io.zab.testkit.internal.exhaustive;

import io.zab.message.Batch;
import io.zab.testkit.internal.model.Mix;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Hashes an object graph by reflection. Graphs with equal hashes are treated as the same state.
 *
 * <p>Timestamps are hashed relative to the current time. They are recognized by their magnitude, because clocks start
 * at {@link #EPOCH}. All timestamps older than the longest timeout hash equally.
 */
final class Fingerprint {
    /** The origin of all clocks, far above any zxid, session number or operation number. */
    static final long EPOCH = 1L << 61;
    /**
     * Longer than any duration that the protocol derives from {@link TransitionSystem#TIMINGS}. The longest is twice
     * the follower timeout.
     */
    static final long HORIZON = 4_000_000_000L;

    private static final List<Class<?>> BY_CONTENT =
            List.of(String.class, Integer.class, Boolean.class, UUID.class, Duration.class, Instant.class);

    private static final long LATEST = EPOCH + (1L << 50);

    private final ClassLayouts layouts;
    private final InsertionOrder insertionOrder;
    private final IdentityHashMap<Object, Long> seen = new IdentityHashMap<>();
    private long now;
    private long hash;

    /** Whether the insertion order of a linked map or set is part of the state. */
    enum InsertionOrder {
        SIGNIFICANT,
        IGNORED
    }

    Fingerprint(ClassLayouts layouts, InsertionOrder insertionOrder) {
        this.insertionOrder = insertionOrder;
        this.layouts = layouts;
    }

    long of(Object root, long at) {
        seen.clear();
        now = at;
        hash = 17;
        visit(root);
        seen.clear();
        return hash;
    }

    private void mix(long value) {
        hash = Mix.in(hash, value);
    }

    private void number(long value) {
        if (value > EPOCH - HORIZON && value < LATEST) {
            mix(Math.max(value - now, -HORIZON));
            mix(1);
        } else {
            mix(value);
        }
    }

    private void visit(@Nullable Object at) {
        if (at == null) {
            mix(3);
            return;
        }
        ClassLayout layout = layouts.get(at.getClass());
        switch (layout.kind) {
            case VALUE -> value(at, layout);
            case OBJECT -> {
                Long before = seen.putIfAbsent(at, (long) seen.size());
                if (before != null) {
                    mix(before);
                    return;
                }
                fields(at, layout);
            }
            case BUILT -> fields(at, layout);
            case COLLECTION -> collection((Collection<?>) at);
            case MAP -> map((Map<?, ?>) at);
            case ARRAY -> array(at);
        }
    }

    private void value(Object at, ClassLayout layout) {
        if (at instanceof Long one) {
            number(one);
        } else if (at instanceof Enum<?> one) {
            mix(layout.nameHash + one.ordinal());
        } else if (at instanceof Batch batch) {
            mix(batch.previous().value());
            mix(batch.first().value());
            mix(batch.hashCode());
        } else if (at instanceof ByteBuffer bytes) {
            hash = Mix.in(hash, bytes);
        } else if (layout.fields.length > 0) {
            fields(at, layout);
        } else if (BY_CONTENT.contains(layout.type)) {
            mix(at.hashCode());
        } else {
            mix(layout.nameHash);
        }
    }

    private void fields(Object at, ClassLayout layout) {
        mix(layout.nameHash);
        try {
            for (Field field : layout.fields) {
                Class<?> type = field.getType();
                if (type == long.class) {
                    number(field.getLong(at));
                } else if (type == int.class) {
                    mix(field.getInt(at));
                } else if (type == boolean.class) {
                    mix(field.getBoolean(at) ? 7 : 5);
                } else {
                    visit(field.get(at));
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private void collection(Collection<?> at) {
        mix(at.size());
        if (at instanceof HashSet<?>
                && !(at instanceof LinkedHashSet<?> && insertionOrder == InsertionOrder.SIGNIFICANT)) {
            long[] hashes = at.stream().mapToLong(this::hashSeparately).sorted().toArray();
            for (long one : hashes) {
                mix(one);
            }
            return;
        }
        for (Iterator<?> each = at.iterator(); each.hasNext(); ) {
            visit(each.next());
        }
    }

    /** Hashes an unordered map in the order of its keys' hashes, because its iteration order depends on its past. */
    private void map(Map<?, ?> at) {
        mix(at.size());
        if (!(at instanceof HashMap<?, ?>)
                || at instanceof LinkedHashMap<?, ?> && insertionOrder == InsertionOrder.SIGNIFICANT) {
            at.forEach((key, value) -> {
                visit(key);
                visit(value);
            });
            return;
        }
        Map<Long, Object> sorted = new HashMap<>();
        at.forEach((key, value) -> sorted.put(hashSeparately(key), value));
        long[] order = sorted.keySet().stream().mapToLong(Long::longValue).toArray();
        Arrays.sort(order);
        for (long key : order) {
            mix(key);
            visit(sorted.get(key));
        }
    }

    /** Returns the hash of one value, independent of the running hash. */
    private long hashSeparately(Object value) {
        long before = hash;
        hash = 19;
        visit(value);
        long own = hash;
        hash = before;
        return own;
    }

    private void array(Object at) {
        int length = Array.getLength(at);
        mix(length);
        if (at instanceof Object[] objects) {
            for (Object one : objects) {
                visit(one);
            }
            return;
        }
        for (int i = 0; i < length; i++) {
            visit(Array.get(at, i));
        }
    }
}
