package io.zab.runtime;

import io.zab.Role;
import io.zab.storage.Store;
import java.io.IOException;

/**
 * How much room is left on the disk. A write that finds none is final, as any that fails: the node stops. So below a reserve it takes no more proposals, and hands
 * leadership over, once, to whoever is fittest; what others propose is still written. All that ends when there is {@linkplain #enoughAgainBytes enough room} again.
 *
 * <p>Looked at by the log thread, since a disk may take its time to answer; asked by any.
 */
final class DiskSpace {
    /**
     * What the last look found.
     *
     * @param low whether nothing more is to be proposed here
     */
    record Room(long usableBytes, boolean low) {}

    private final Store store;
    private final long reserveBytes;
    private final StatusBoard board;
    private final Mailbox<Input> protocol;
    private final NodeLog log;
    private volatile Room room = new Room(Long.MAX_VALUE, false);

    /** Of the log thread. */
    private boolean makesWay;

    DiskSpace(Store store, long reserveBytes, StatusBoard board, Mailbox<Input> protocol, NodeLog log) {
        this.store = store;
        this.reserveBytes = reserveBytes;
        this.board = board;
        this.protocol = protocol;
        this.log = log;
    }

    Room room() {
        return room;
    }

    long reserveBytes() {
        return reserveBytes;
    }

    /** From when on a disk that was low takes proposals again. Somewhat more than the reserve: else it would go back and forth at the line. */
    long enoughAgainBytes() {
        return reserveBytes + reserveBytes / 8;
    }

    /** The log thread, each second: a disk that takes in more than the reserve meanwhile is faster than any. */
    void look() {
        try {
            if (!store.exists()) {
                // To stop would destroy what may be the last copy.
                log.limited(
                        "directory-gone",
                        "the data directory was deleted under this running node: all that it holds is lost when it ends, which it does by itself when"
                                + " its log needs the next file. Write a backup"
                                + " first if others say the same; else start this node again, and it learns everything from the others");
                return;
            }
            judge(store.usableBytes());
        } catch (IOException e) {
            // A disk that fails is found out by what is written to it.
            log.limited("disk-space", "it is not known how much room is left on the disk: " + e);
        }
    }

    /**
     * What a snapshot that is begun now must leave to the log. One that does not fit is tried again later; a log that does not ends the node, and all nodes write their
     * snapshots at the same zxid. But on a disk that is low already it may be what makes room, since the log is cut behind it: so it gets half of what there is. Any thread.
     */
    long leftToLog() {
        return Math.min(reserveBytes, usable()) / 2;
    }

    /** Any thread. */
    void require(long bytes) throws IOException {
        long usable = usable();
        if (usable < bytes) {
            throw new IOException("the disk has room for " + usable + " bytes more, which are left to the log");
        }
    }

    /** Not every file system says. */
    private long usable() {
        try {
            return store.usableBytes();
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }

    void judge(long usable) {
        boolean was = room.low();
        boolean low = usable < (was ? enoughAgainBytes() : reserveBytes);
        room = new Room(usable, low);
        if (low) {
            RuntimeMark.DISK_LOW.hit();
            log.limited(
                    "disk-low",
                    "the disk has room for " + usable + " bytes more, and has fallen below the reserve of "
                            + reserveBytes + ": this node takes no proposals until there is room for "
                            + enoughAgainBytes()
                            + " bytes. Make room, since it stops when there is none for what others propose");
            makeWay();
        } else if (was) {
            RuntimeMark.DISK_HAS_ROOM_AGAIN.hit();
            makesWay = false;
            log.info("the disk has room for " + usable + " bytes again: this node takes proposals");
        }
    }

    /** Once, until there is room: the others may be no better off. */
    private void makeWay() {
        if (!makesWay && board.peer().role() == Role.LEADING && board.peer().ready()) {
            RuntimeMark.LOW_LEADER_MAKES_WAY.hit();
            makesWay = true;
            PendingTransfer wish = new PendingTransfer(null, () -> {});
            var unused = wish.future().whenComplete((done, why) -> {
                if (why != null) {
                    log.info("it leads on although its disk is low: " + why.getMessage());
                }
            });
            protocol.put(wish);
        }
    }
}
