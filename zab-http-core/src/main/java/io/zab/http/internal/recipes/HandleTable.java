package io.zab.http.internal.recipes;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The handles of one kind on one node, by id. An id is the node's id and a random number, so it is not reused after a
 * restart. Thread-safe.
 */
final class HandleTable<H extends Handle> {
    private static final Pattern ID = Pattern.compile("([0-9]{1,10})-[0-9a-f]{16}");

    private final SecureRandom random = new SecureRandom();
    private final Map<String, H> handles = new ConcurrentHashMap<>();
    private final String node;
    private final String noun;
    private final int max;

    HandleTable(int node, String noun, int max) {
        this.node = Integer.toString(node);
        this.noun = noun;
        this.max = max;
    }

    /** Adds a handle and returns its id, or rejects the request if the table is full. */
    synchronized String add(H handle) {
        if (handles.size() >= max) {
            sweep();
        }
        if (handles.size() >= max) {
            throw new Rejection(
                    503, "Node " + node + " has reached its limit of " + max + " open " + noun + "s. Use another node");
        }
        String id = node + "-" + HexFormat.of().toHexDigits(random.nextLong());
        handles.put(id, handle);
        return id;
    }

    /** Returns a handle that has not ended, or rejects the request. */
    H get(String name, String id) {
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            throw new Rejection(400, "\"" + id + "\" is not a valid " + noun + ". Use the one that the node returned");
        }
        if (!parts.group(1).equals(node)) {
            throw new Rejection(
                    421, "The " + noun + " " + id + " belongs to node " + parts.group(1) + ". Send the request there");
        }
        H handle = handles.get(id);
        if (handle == null || handle.hasEnded() || !handle.name().equals(name)) {
            throw gone(id);
        }
        return handle;
    }

    Rejection gone(String id) {
        return new Rejection(410, "The " + noun + " " + id + " has expired or ended, or belongs to another name");
    }

    /** Expires the handles whose deadline has passed, and forgets all that have ended. */
    void sweep() {
        for (H handle : handles.values()) {
            if (handle.endIfDue()) {
                handle.expire();
            }
        }
        handles.values().removeIf(Handle::hasEnded);
    }

    boolean isEmpty() {
        return handles.isEmpty();
    }
}
