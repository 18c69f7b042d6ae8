package io.zab.codec;

import io.zab.Codec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * Sorts the entries of a set or map by their encoded keys, without holding all of those bytes at once. A key with
 * {@link Additions} has a header of its own, and can take several times the heap of its record.
 *
 * <p>Each run of entries is sorted and then drops its bytes. The merge encodes each key again.
 */
final class KeyRuns<K, E> {
    /** The heap that an encoded key takes beyond its length. */
    static final int KEY_OVERHEAD_BYTES = 56;

    private final Codec<K> keys;
    private final Function<E, K> keyOf;
    private final int runBytes;
    private final ByteOutput scratch = new ByteOutput(ByteOutput.COMMAND_BYTES);
    private final List<Encoded<E>> run = new ArrayList<>();
    private final List<Iterator<E>> sortedRuns = new ArrayList<>();
    private long heldBytes;
    private int size;

    /** @param rest the entries that follow in a sorted run */
    @SuppressWarnings("ArrayRecordComponent") // These are never compared with equals.
    private record Encoded<E>(byte[] key, E entry, Iterator<E> rest) {}

    KeyRuns(Codec<K> keys, Function<E, K> keyOf, int runBytes) {
        this.keys = keys;
        this.keyOf = keyOf;
        this.runBytes = runBytes;
    }

    void add(E entry) throws IOException {
        Encoded<E> encoded = encode(entry, Collections.emptyIterator());
        run.add(encoded);
        size++;
        heldBytes += encoded.key().length + (long) KEY_OVERHEAD_BYTES;
        if (heldBytes > runBytes) {
            endRun();
        }
    }

    /** @param collection "set" or "map", for the error about equal keys */
    List<E> merge(String collection) throws IOException {
        endRun();
        PriorityQueue<Encoded<E>> heads = new PriorityQueue<>(KeyRuns::compare);
        for (Iterator<E> rest : sortedRuns) {
            advance(rest, heads);
        }
        sortedRuns.clear();
        List<E> merged = new ArrayList<>(size);
        while (!heads.isEmpty()) {
            Encoded<E> least = heads.remove();
            merged.add(least.entry());
            advance(least.rest(), heads);
            CollectionCodecs.requireNew(heads.isEmpty() || compare(least, heads.element()) != 0, collection);
        }
        return merged;
    }

    private void endRun() {
        run.sort(KeyRuns::compare);
        sortedRuns.add(run.stream().map(Encoded::entry).toList().iterator());
        run.clear();
        heldBytes = 0;
    }

    private void advance(Iterator<E> rest, PriorityQueue<Encoded<E>> heads) throws IOException {
        if (rest.hasNext()) {
            heads.add(encode(rest.next(), rest));
        }
    }

    private Encoded<E> encode(E entry, Iterator<E> rest) throws IOException {
        return new Encoded<>(new Additions.Collected().encode(keys, keyOf.apply(entry), scratch), entry, rest);
    }

    private static int compare(Encoded<?> a, Encoded<?> b) {
        return Arrays.compareUnsigned(a.key(), b.key());
    }
}
