package io.zab.testkit.internal.scenario;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.protocol.IdentitySettings;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.sim.SimProcess;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The state of one peer that outlives its processes. */
final class ScenarioPeer {
    final int id;
    final SimDisk disk;

    @Nullable
    SimProcess process;

    int starts;
    /** The listed peers of the next process. */
    SortedSet<PeerId> listed;
    /** The identity settings of the next process. */
    IdentitySettings identity = IdentitySettings.NONE;

    /** The outcome of the latest voter change requested here, as {@code expect} names it. */
    String change = "none";

    /** A backup of the directory, or null. */
    @Nullable
    SimDisk copy;

    /** Whether the next crash also loses unsynced data. */
    boolean losingUnsynced;
    /** Whether the process is paused, so that its inputs wait. */
    boolean paused;
    /** Thread work that runs without a command. */
    final Deque<Runnable> automaticWork = new ArrayDeque<>();
    /** The pending steps of the log thread. */
    final Deque<Runnable> logWork = new ArrayDeque<>();

    /** Whether the disk is stalled, so that no write or read completes. */
    boolean stalled;

    boolean holdsApply;

    final Deque<Runnable> ticks = new ArrayDeque<>();
    /** The link number for each connected peer. */
    final TreeMap<Integer, Long> links = new TreeMap<>();
    /** The messages in flight from each peer. */
    final TreeMap<Integer, Deque<Message>> incoming = new TreeMap<>();
    /** The peers whose messages are blocked. */
    final TreeSet<Integer> blockedFrom = new TreeSet<>();
    /** The peers to which no link is established. */
    final TreeSet<Integer> cutFrom = new TreeSet<>();

    ScenarioPeer(int id, SortedSet<PeerId> listed) {
        this.listed = listed;
        this.id = id;
        this.disk = new SimDisk("disk" + id, new SplittableRandom(id));
    }

    SimProcess live() {
        if (process == null) {
            throw new IllegalArgumentException("peer " + id + " is down");
        }
        return process;
    }

    /** Flips one bit in each file whose name has this prefix. In {@code meta}, flips one bit in each copy. */
    void corrupt(String where) throws IOException {
        for (String file : disk.files()) {
            if (file.startsWith(where)) {
                int[] offsets = file.equals("meta") ? new int[] {20, 276, 4116, 4372} : new int[] {40};
                for (int offset : offsets) {
                    if (offset < disk.size(file)) {
                        disk.corrupt(file, offset, 1);
                    }
                }
            }
        }
    }

    /** Drops pending notifications from a peer, so that its earlier looking state does not undo a forced follow. */
    void forgetNotificationsFrom(int other) {
        Deque<Message> messages = incoming.get(other);
        if (messages != null) {
            messages.removeIf(message -> message instanceof Message.Notify);
        }
    }
}
