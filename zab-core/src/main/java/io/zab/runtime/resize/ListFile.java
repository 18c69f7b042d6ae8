package io.zab.runtime.resize;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.zab.PeerId;
import io.zab.protocol.control.ListHistory;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file that holds a node's {@link ListHistory}. */
public final class ListFile {
    public static final String NAME = "peer-list";

    private static final String TEMPORARY = NAME + ".tmp";
    private static final int BYTES_MAX = 4096;
    private static final String IDS = "(\\[[0-9, ]*])\n";
    private static final Pattern FORM = Pattern.compile("settled=" + IDS + "listed=" + IDS + "voters=" + IDS);

    private final Disk disk;
    private final NodeLog log;

    public ListFile(Disk disk, NodeLog log) {
        this.disk = disk;
        this.log = log;
    }

    /**
     * Reads the history, and adds this start to it.
     *
     * @param voters the voters that the locked directory records; none if it is empty
     * @param restored whether a restore chose those voters, and no change has followed
     */
    public ListHistory open(EditPolicy policy, Set<PeerId> listed, Set<PeerId> voters, boolean restored) {
        ListHistory history = new ListHistory(listed);
        try {
            if (policy != EditPolicy.IGNORE) {
                ListHistory.Stored next = history.load(read(), voters, restored && policy == EditPolicy.FOLLOW);
                if (next != null) {
                    write(next);
                }
            } else if (disk.exists(NAME)) {
                // An outdated file would later make an old edit look new.
                disk.delete(NAME);
                disk.syncDirectory("");
            }
        } catch (IOException e) {
            if (policy != EditPolicy.IGNORE) {
                history.markUnknown();
            }
            warn(e);
        }
        return history;
    }

    /** Blocks until the file is durable. A failure is only logged. */
    public void store(ListHistory.Stored list) {
        try {
            write(list);
        } catch (IOException e) {
            warn(e);
        }
    }

    private void warn(IOException e) {
        log.warn(
                "cannot use the file " + NAME + " in " + disk.describe() + ": " + e
                        + ". Check the disk and its free space, or this node may miss an edit of "
                        + log.nameSettings("peers(...)"),
                null);
    }

    /** Returns null if the file is missing or malformed. */
    private ListHistory.@Nullable Stored read() throws IOException {
        if (!disk.exists(NAME)) {
            return null;
        }
        try (DiskFile file = disk.open(NAME, false)) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
            file.read(0, bytes);
            Matcher found = FORM.matcher(new String(bytes.array(), 0, bytes.position(), US_ASCII));
            return found.matches() ? new ListHistory.Stored(found.group(1), found.group(2), found.group(3)) : null;
        }
    }

    /** Writes the file atomically and durably. */
    private void write(ListHistory.Stored list) throws IOException {
        String text = "settled=" + list.settled() + "\nlisted=" + list.listed() + "\nvoters=" + list.voters() + "\n";
        try (DiskFile file = disk.open(TEMPORARY, true)) {
            file.setSize(0);
            file.write(0, ByteBuffer.wrap(text.getBytes(US_ASCII)));
            file.sync();
        }
        disk.rename(TEMPORARY, NAME);
        disk.syncDirectory("");
    }
}
