package io.zab.benchmarks.voter;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.support.NetworkDelay;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FRAG2;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** A JGroups-raft member that uses TCP on the loopback interface and fsyncs its log. */
final class JGroupsVoter implements Voter {
    /** The default of 1 MB would cause a snapshot after every thousand writes of 1 KiB. */
    private static final long LOG_BYTES_MAX = 100_000_000_000L;

    private static final byte[] EMPTY = {};

    private static final boolean TYPED = Boolean.getBoolean(VoterJvm.TYPED_PROPERTY);

    private final RaftHandle handle;

    /** Joins the cluster. The first member must have started before the others do, or they form separate views. */
    JGroupsVoter(int index, Layout layout, boolean noDelay) throws Exception {
        InetAddress loopback = InetAddress.getByName(Loopback.HOST);
        List<InetSocketAddress> addresses = layout.firstPorts().stream()
                .map(port -> new InetSocketAddress(loopback, port))
                .toList();
        List<String> names = IntStream.rangeClosed(1, layout.voters())
                .mapToObj(id -> "jgroups-" + id)
                .toList();

        TCP tcp = new TCP();
        int port = addresses.get(index).getPort();
        tcp.setBindAddress(loopback).setBindPort(NetworkDelay.bindPort(port)).setPortRange(0);
        if (tcp.getBindPort() != port) {
            tcp.setExternalAddr(loopback).setExternalPort(port);
        }
        tcp.setClientBindAddr(loopback);
        tcp.tcpNodelay(noDelay);
        RAFT raft = new RAFT()
                .members(names)
                .raftId(names.get(index))
                .logClass(FileBasedLog.class.getName())
                .logDir(layout.path().toString())
                .logUseFsync(true)
                .maxLogSize(LOG_BYTES_MAX);
        JChannel channel = new JChannel(
                        tcp,
                        new TCPPING().initialHosts(addresses).portRange(0),
                        new MERGE3().setMinInterval(1_000).setMaxInterval(3_000),
                        // By default it listens on all interfaces, and tries ports that may belong to other programs.
                        new FD_SOCK2().setBindAddress(loopback).setOffset(1).setPortRange(0),
                        new FD_ALL3(),
                        new VERIFY_SUSPECT2(),
                        new NAKACK2().useMcastXmit(false),
                        new UNICAST3(),
                        new STABLE(),
                        new NO_DUPES(),
                        new GMS().setJoinTimeout(1_000).printLocalAddress(false),
                        new MFC(),
                        new FRAG2(),
                        new ELECTION(),
                        raft,
                        new REDIRECT())
                .name(names.get(index));
        // Diagnostics would open a multicast socket.
        tcp.getDiagnosticsHandler().setEnabled(false);
        StateMachine machine = Boolean.getBoolean(VoterJvm.SEATS_PROPERTY) ? new JGroupsSeats() : new Counter();
        handle = new RaftHandle(channel, machine).raftId(names.get(index));
        channel.connect("benchmark");
    }

    @Override
    public long epoch() {
        long term = handle.currentTerm();
        return handle.leader() == null ? 0 : term;
    }

    @Override
    public boolean isLeader() {
        return handle.isLeader();
    }

    @Override
    public long position() {
        return handle.commitIndex();
    }

    @Override
    public void write(byte[] payload, Reply reply) throws Exception {
        long term = handle.currentTerm();
        byte[] command = TYPED ? Orders.CODEC.encode(Orders.ORDER) : payload;
        reply.completeWith(handle.setAsync(command, 0, command.length), term);
    }

    /** In version 1.1.4, a leader that has only reads to process answers them without waiting for a quorum. */
    @Override
    public void readLocal(Reply reply) throws Exception {
        reply.completeWith(handle.getAsync(EMPTY, 0, 0), 0);
    }

    @Override
    public void fillSeats(int seats) throws Exception {
        JGroupsSeats.fill(handle, seats);
    }

    @Override
    public Bookings.Client openSeats(Bookings.Load load) {
        return (book, reply) -> reply.completeWith(JGroupsSeats.book(handle, book), 0);
    }

    /** Counts writes, and decodes typed ones with the same codec as zab. An empty command reads the count. */
    private static final class Counter implements StateMachine {
        private final Orders orders = new Orders();
        private long writes;

        @Override
        public byte[] apply(byte[] command, int offset, int length, boolean needsResult) {
            if (length == 0) {
                return ByteBuffer.allocate(Long.BYTES).putLong(writes).array();
            }
            writes++;
            if (TYPED) {
                try {
                    orders.add(Orders.CODEC.decodePayload(ByteBuffer.wrap(command, offset, length)));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return EMPTY;
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            writes = in.readLong();
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            out.writeLong(writes);
        }
    }
}
