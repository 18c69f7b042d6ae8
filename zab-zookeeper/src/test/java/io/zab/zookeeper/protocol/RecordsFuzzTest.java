package io.zab.zookeeper.protocol;

import io.zab.Zxid;
import io.zab.testkit.internal.fuzz.FuzzTarget;
import io.zab.testkit.internal.fuzz.Fuzzing;
import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.CommandFormat;
import io.zab.zookeeper.internal.state.ImportedNode;
import io.zab.zookeeper.internal.state.PasswordHash;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.JuteWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fuzzes {@code apply}. The input is a series of records, each after a length of two bytes. */
class RecordsFuzzTest implements FuzzTarget {
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedRecordsAreAppliedOrIgnored() throws IOException {
        Fuzzing.runMutations(this, 1, 1000);
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (byte[] requests : new RequestsFuzzTest().seeds()) {
            seeds.add(join(RequestsFuzzTest.logOf(requests)));
        }
        long session = Zxid.of(1, 1).value();
        seeds.add(encode(
                new Command.Open(7, 1, 4000, PasswordHash.of(new byte[16]), 10),
                new Command.Suspect(7),
                new Command.Resume(7),
                new Command.Attach(8, 1, 4000, session),
                new Command.Suspect(8),
                new Command.Expire(1, session, session + 3, session + 4)));
        seeds.add(encode(
                new Command.Import(1, 0, 9, nodes(ZNode.PERSISTENT, "/", "/a", "/a/b")),
                new Command.Import(1, 1, 9, nodes(ZNode.CONTAINER, "/c", "/a/b/c")),
                new Command.Import(1, 2, 9, new byte[0]),
                new Command.Reap("/a/b/c")));
        return seeds;
    }

    private static byte[] nodes(long lifetime, String... paths) {
        JuteWriter out = new JuteWriter();
        for (String path : paths) {
            new ImportedNode(path, ZNode.of(new byte[1], Acl.READ_ONLY, lifetime, 1, 2, 3, 4, 5, 6, 7, 8)).writeTo(out);
        }
        return out.finish();
    }

    private static byte[] encode(Command... commands) throws IOException {
        return join(Stream.of(commands).map(CommandFormat::encode).toList());
    }

    private static byte[] join(List<byte[]> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (byte[] record : records) {
            out.writeShort(record.length);
            out.write(record);
        }
        return bytes.toByteArray();
    }

    /** Returns false if a record was malformed. */
    @Override
    public boolean parse(byte[] input) throws IOException {
        LoneServer server = new LoneServer(Long.MAX_VALUE);
        boolean wellFormed = true;
        for (ByteBuffer in = ByteBuffer.wrap(input); in.remaining() >= Character.BYTES; ) {
            byte[] record = new byte[Math.min(in.getChar(), in.remaining())];
            in.get(record);
            AppliedCommand applied = server.apply(record);
            applied.reply().body().writeTo(new JuteWriter());
            wellFormed &= applied.command() != null;
        }
        StateChecks.checkSnapshot(server.machine.state());
        return wellFormed;
    }
}
