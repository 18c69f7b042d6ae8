package io.zab.benchmarks.transactions.workloads;

import java.util.Map;
import java.util.NavigableMap;

/** Fetches entries of one revision into a record's maps. Ranges include both bounds, and are not guarded. */
public interface Reads {
    /** Requests an entry, and lets the transaction commit only if that entry is unchanged. */
    <K> void guarded(Map<K, ?> map, K key);

    /** Requests an entry that never changes. */
    <K> void constant(Map<K, ?> map, K key);

    /** Requests a range that never changes. */
    <K> void constant(NavigableMap<K, ?> map, K from, K to);

    /** Lets the transaction commit only if this key is absent. */
    <K> void guardAbsent(Map<K, ?> map, K key);

    <K> void range(NavigableMap<K, ?> map, K from, K to);

    <K> void first(NavigableMap<K, ?> map, K from, K to);

    <K> void last(NavigableMap<K, ?> map, K from, K to);

    /** Sends the requests so far, if there are any, and puts their entries into the maps. */
    void send() throws Exception;
}
