package io.zab.zookeeper.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;

/**
 * Turns one server's frames into text that is the same for both servers. A zxid becomes the number of its write, and a
 * session id the number of its session. What ZooKeeper takes from a hash set is sorted.
 */
final class Transcriber {
    static final int EVENT_XID = -1;

    private static final Set<Integer> WRITES = Set.of(
            OpCode.create,
            OpCode.create2,
            OpCode.createContainer,
            OpCode.createTTL,
            OpCode.delete,
            OpCode.setData,
            OpCode.setACL,
            OpCode.multi,
            OpCode.closeSession);

    /** The operations, errors and events that the frames have shown. */
    final Set<String> seen = new TreeSet<>();

    private final List<Long> zxids = new ArrayList<>(List.of(0L));
    private final TreeMap<Long, Integer> writes = new TreeMap<>(Map.of(0L, 0));
    private final TreeMap<Long, Long> times = new TreeMap<>(Map.of(0L, 0L));
    private final Map<Long, Integer> sessions = new HashMap<>(Map.of(0L, 0));
    private final long startedAt = System.currentTimeMillis();

    int writeCount() {
        return zxids.size() - 1;
    }

    long zxidOf(int write) {
        return zxids.get(write);
    }

    int session(long id) {
        return sessions.computeIfAbsent(id, _ -> sessions.size());
    }

    /** Numbers a successful write. To be called before its events are described. */
    void noteReply(int op, byte[] frame) {
        ByteBuffer header = ByteBuffer.wrap(frame);
        long zxid = header.getLong(4);
        if (WRITES.contains(op) && header.getInt(12) == 0) {
            assertThat(zxid).as("the zxid of a write").isGreaterThan(writes.lastKey());
            writes.put(zxid, zxids.size());
            zxids.add(zxid);
        }
    }

    String describe(int op, byte[] frame) throws IOException {
        ByteArrayInputStream bytes = new ByteArrayInputStream(frame);
        InputArchive in = BinaryInputArchive.getArchive(bytes);
        ReplyHeader header = read(in, new ReplyHeader());
        String text;
        if (header.getXid() == EVENT_XID) {
            WatcherEvent event = read(in, new WatcherEvent());
            boolean replayed = header.getZxid() == -1;
            seen.add((replayed ? "replayed event " : "event ") + event.getType());
            text = "event " + event + " at " + (replayed ? "none" : exact(header.getZxid()));
        } else {
            seen.add(header.getErr() == 0 ? "op " + op : "error " + header.getErr());
            // Failed writes and handshakes use up zxids too, but not the same ones. Two replies have none in ZooKeeper.
            boolean hasZxid = op != OpCode.sasl && header.getErr() != Code.UNIMPLEMENTED.intValue();
            Map.Entry<Long, Integer> after = hasZxid ? writes.floorEntry(header.getZxid()) : null;
            text = "reply " + header.getXid() + " after " + (after == null ? "none" : after.getValue()) + ": "
                    + (header.getErr() == 0 ? body(op, in) : "error " + header.getErr());
        }
        return text.replace("\n", "") + (bytes.available() == 0 ? "" : " and " + bytes.available() + " more bytes");
    }

    private String body(int op, InputArchive in) throws IOException {
        return switch (op) {
            case OpCode.create, OpCode.sync -> in.readString("");
            case OpCode.create2, OpCode.createContainer, OpCode.createTTL -> in.readString("") + stat(in);
            case OpCode.exists, OpCode.setData, OpCode.setACL -> stat(in);
            case OpCode.getData -> Arrays.toString(in.readBuffer("")) + stat(in);
            case OpCode.getChildren, OpCode.getEphemerals -> names(in);
            case OpCode.getChildren2 -> names(in) + stat(in);
            case OpCode.getACL -> acl(read(in, new GetACLResponse()));
            case OpCode.getAllChildrenNumber, OpCode.addWatch, OpCode.error -> String.valueOf(in.readInt(""));
            case OpCode.sasl -> Arrays.toString(in.readBuffer(""));
            case OpCode.whoAmI -> sorted(read(in, new WhoAmIResponse()).getClientInfo());
            case OpCode.multi, OpCode.multiRead -> parts(op, in);
            default -> "";
        };
    }

    private String parts(int op, InputArchive in) throws IOException {
        StringBuilder text = new StringBuilder();
        while (true) {
            MultiHeader part = read(in, new MultiHeader());
            text.append(" | ").append(part);
            if (part.getDone()) {
                return text.toString();
            }
            seen.add(
                    part.getType() == OpCode.error ? "error " + part.getErr() : "op " + op + " part " + part.getType());
            text.append(body(part.getType(), in));
        }
    }

    private static String names(InputArchive in) throws IOException {
        return sorted(read(in, new GetChildrenResponse()).getChildren());
    }

    private static String sorted(List<?> values) {
        return values.stream().map(String::valueOf).sorted().toList().toString();
    }

    /** Sorts only the runs of digests that one {@code auth} entry may have expanded to. */
    private String acl(GetACLResponse response) {
        List<ACL> acl = response.getAcl();
        for (int start = 0, end = 1; start < acl.size(); start = end++) {
            while (end < acl.size()
                    && acl.get(end).getPerms() == acl.get(start).getPerms()
                    && acl.get(start).getId().getScheme().equals("digest")
                    && acl.get(end).getId().getScheme().equals("digest")) {
                end++;
            }
            acl.subList(start, end)
                    .sort(Comparator.comparing(entry -> entry.getId().getId()));
        }
        return acl + stat(response.getStat());
    }

    private String stat(InputArchive in) throws IOException {
        return stat(read(in, new Stat()));
    }

    private String stat(Stat stat) {
        checkTime(stat.getCzxid(), stat.getCtime());
        checkTime(stat.getMzxid(), stat.getMtime());
        return " czxid=" + exact(stat.getCzxid()) + " mzxid=" + exact(stat.getMzxid()) + " pzxid="
                + exact(stat.getPzxid()) + " version=" + stat.getVersion() + " cversion=" + stat.getCversion()
                + " aversion=" + stat.getAversion() + " owner=" + sessions.get(stat.getEphemeralOwner()) + " length="
                + stat.getDataLength() + " children=" + stat.getNumChildren();
    }

    private int exact(long zxid) {
        return Objects.requireNonNull(writes.get(zxid), "no write has this zxid");
    }

    /** Two writes may share a millisecond on only one server, so times are checked against their zxids. */
    private void checkTime(long zxid, long time) {
        Long known = times.putIfAbsent(zxid, time);
        if (known != null) {
            assertThat(time).as("the time of a zxid").isEqualTo(known);
        } else {
            Map.Entry<Long, Long> later = times.higherEntry(zxid);
            assertThat(time)
                    .isGreaterThanOrEqualTo(
                            Math.max(startedAt - 1000, times.lowerEntry(zxid).getValue()))
                    .isLessThanOrEqualTo(later == null ? System.currentTimeMillis() + 1000 : later.getValue());
        }
    }

    static <T extends Record> T read(InputArchive in, T record) throws IOException {
        record.deserialize(in, "");
        return record;
    }
}
