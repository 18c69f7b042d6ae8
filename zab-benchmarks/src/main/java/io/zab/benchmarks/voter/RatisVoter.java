package io.zab.benchmarks.voter;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.support.NetworkDelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** An Apache Ratis server, which fsyncs its log by default. Writes go to it in the process, without a client. */
final class RatisVoter implements Voter {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final RaftServer server;
    private final DivisionInfo info;

    RatisVoter(int index, Layout layout) throws IOException {
        List<Integer> ports = layout.firstPorts();
        List<RaftPeer> peers = IntStream.range(0, ports.size())
                .mapToObj(voter -> RaftPeer.newBuilder()
                        .setId("ratis-" + (voter + 1))
                        .setAddress(Loopback.HOST + ":" + ports.get(voter))
                        .build())
                .toList();
        Path directory = layout.path().resolve("ratis-" + (index + 1));
        server = RaftServer.newBuilder()
                .setServerId(peers.get(index).getId())
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setOption(Files.exists(directory) ? StartupOption.RECOVER : StartupOption.FORMAT)
                .setProperties(settings(NetworkDelay.bindPort(ports.get(index)), directory))
                .setStateMachine(new Counter())
                .build();
        server.start();
        info = server.getDivision(GROUP).getInfo();
    }

    private static RaftProperties settings(int port, Path directory) {
        RaftProperties settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(settings, List.of(directory.toFile()));
        // The default transport, gRPC, is several times slower with many writes in flight.
        RaftConfigKeys.Rpc.setType(settings, SupportedRpcType.NETTY);
        NettyConfigKeys.Server.setHost(settings, Loopback.HOST);
        NettyConfigKeys.Server.setPort(settings, port);
        // By default, each advance of the commit index is logged as an entry of its own, with another fsync.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
        return settings;
    }

    @Override
    public long epoch() {
        long term = info.getCurrentTerm();
        return info.isLeaderReady() || (info.isFollower() && info.getLeaderId() != null) ? term : 0;
    }

    @Override
    public boolean isLeader() {
        return info.isLeaderReady();
    }

    @Override
    public boolean acceptsWrites() {
        return isLeader();
    }

    @Override
    public long position() {
        return info.getLastAppliedIndex();
    }

    @Override
    public void write(byte[] payload, Reply reply) throws IOException {
        long term = info.getCurrentTerm();
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setGroupId(GROUP)
                .setServerId(server.getId())
                .setClientId(client)
                .setCallId(calls.incrementAndGet())
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(payload)))
                .build();
        var _ = server.submitClientRequestAsync(request).whenComplete((answer, failure) -> {
            if (failure == null && answer.isSuccess()) {
                reply.succeeded(term);
            } else {
                reply.failed(failure == null ? answer.getException() : failure);
            }
        });
    }

    /** The index of the last applied entry is the count. */
    private static final class Counter extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
