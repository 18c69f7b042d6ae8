package io.zab.zookeeper.protocol;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** A request, encoded by ZooKeeper's Jute classes. They validate nothing, unlike its client. */
record Call(int op, byte[] body, String text) {
    static Call of(int op, Record... fields) {
        return new Call(
                op, encode(fields), "op " + op + " " + Arrays.toString(fields).replace("\n", ""));
    }

    static Call multi(int op, List<Call> parts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (Call part : parts) {
            body.writeBytes(encode(new MultiHeader(part.op, false, -1)));
            body.writeBytes(part.body);
        }
        body.writeBytes(encode(new MultiHeader(-1, true, -1)));
        return new Call(
                op,
                body.toByteArray(),
                "op " + op + " " + parts.stream().limit(10).toList());
    }

    static Call auth(String scheme, String credentials) {
        return of(OpCode.auth, new AuthPacket(0, scheme, credentials.getBytes(StandardCharsets.UTF_8)));
    }

    Call truncated(int length) {
        return new Call(op, Arrays.copyOf(body, length), text + " truncated to " + length + " bytes");
    }

    byte[] frame(int xid) {
        return frameOf(encode(new RequestHeader(op == OpCode.ping ? -2 : op == OpCode.auth ? -4 : xid, op)), body);
    }

    static byte[] frameOf(byte[] head, byte[] rest) {
        return ByteBuffer.allocate(Integer.BYTES + head.length + rest.length)
                .putInt(head.length + rest.length)
                .put(head)
                .put(rest)
                .array();
    }

    static byte[] encode(Record... records) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            for (Record record : records) {
                record.serialize(BinaryOutputArchive.getArchive(bytes), "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Override
    public String toString() {
        return text;
    }
}
