package io.zab.zookeeper.internal.state;

import io.zab.zookeeper.internal.auth.Identities;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import io.zab.zookeeper.internal.wire.Request;
import io.zab.zookeeper.internal.wire.RequestDecoder;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Encodes a command as one byte for its type, then its fields in Jute. */
public final class CommandFormat {
    /** The bytes of an {@link Command.Import} besides its nodes. */
    public static final int IMPORT_HEADER_BYTES = 25;

    private static final int WRITE_HEADER_BYTES = 33;

    private static final int WRITE = 0;
    private static final int CLOSE = 1;
    private static final int OPEN = 2;
    private static final int ATTACH = 3;
    private static final int EXPIRE = 4;
    private static final int SUSPECT = 5;
    private static final int RESUME = 6;
    private static final int REAP = 7;
    private static final int IMPORT = 8;
    private static final int UPGRADE = 9;

    private CommandFormat() {}

    /** Encodes a {@link Command.Write} around the body that the client sent. */
    public static byte[] encodeWrite(
            long session,
            long generation,
            int sequence,
            long treeBytesMax,
            byte[] identities,
            int opCode,
            ByteBuffer body) {
        JuteWriter out = new JuteWriter(WRITE_HEADER_BYTES + identities.length + body.remaining());
        out.writeByte(WRITE)
                .writeLong(session)
                .writeLong(generation)
                .writeInt(sequence)
                .writeLong(treeBytesMax);
        return out.writeRaw(identities).writeInt(opCode).writeRaw(body).finish();
    }

    /** Encodes any command but a {@link Command.Write}. */
    public static byte[] encode(Command command) {
        JuteWriter out = new JuteWriter();
        switch (command) {
            case Command.Close close ->
                out.writeByte(CLOSE)
                        .writeLong(close.session())
                        .writeLong(close.generation())
                        .writeInt(close.sequence());
            case Command.Open open -> {
                out.writeByte(OPEN)
                        .writeLong(open.owner())
                        .writeLong(open.handshake())
                        .writeInt(open.timeoutMillis());
                open.password().writeTo(out).writeInt(open.sessionsMax());
            }
            case Command.Attach attach -> {
                out.writeByte(ATTACH).writeLong(attach.owner()).writeLong(attach.handshake());
                out.writeInt(attach.timeoutMillis()).writeLong(attach.session());
            }
            case Command.Expire expire -> {
                out.writeByte(EXPIRE).writeLong(expire.epoch()).writeLong(expire.session());
                out.writeLong(expire.generation()).writeLong(expire.suspicion());
            }
            case Command.Suspect suspect -> out.writeByte(SUSPECT).writeLong(suspect.owner());
            case Command.Resume resume -> out.writeByte(RESUME).writeLong(resume.owner());
            case Command.Upgrade upgrade -> out.writeByte(UPGRADE).writeInt(upgrade.version());
            case Command.Reap reap -> out.writeByte(REAP).writeString(reap.path());
            case Command.Import block -> {
                out.writeByte(IMPORT)
                        .writeLong(block.file())
                        .writeInt(block.block())
                        .writeLong(block.sourceZxid());
                out.writeBuffer(block.nodes());
            }
            case Command.Write _ ->
                throw new IllegalArgumentException("A write needs the client's bytes. Use encodeWrite");
        }
        return out.finish();
    }

    public static Command decode(ByteBuffer record) throws MalformedException {
        JuteReader in = new JuteReader(record);
        int type = in.readByte();
        return switch (type) {
            case WRITE ->
                new Command.Write(
                        in.readLong(), in.readLong(), in.readInt(), in.readLong(), Identities.read(in), readWrite(in));
            case CLOSE -> new Command.Close(in.readLong(), in.readLong(), in.readInt());
            case OPEN ->
                new Command.Open(in.readLong(), in.readLong(), in.readInt(), PasswordHash.read(in), in.readInt());
            case ATTACH -> new Command.Attach(in.readLong(), in.readLong(), in.readInt(), in.readLong());
            case EXPIRE -> new Command.Expire(in.readLong(), in.readLong(), in.readLong(), in.readLong());
            case SUSPECT -> new Command.Suspect(in.readLong());
            case RESUME -> new Command.Resume(in.readLong());
            case UPGRADE -> new Command.Upgrade(in.readInt());
            case REAP -> new Command.Reap(in.readString());
            case IMPORT ->
                new Command.Import(
                        in.readLong(),
                        in.readInt(),
                        in.readLong(),
                        Objects.requireNonNullElse(in.readBuffer(), new byte[0]));
            default -> throw new MalformedException("a command has type " + type);
        };
    }

    private static Request.Write readWrite(JuteReader in) throws MalformedException {
        int opCode = in.readInt();
        if (RequestDecoder.decode(opCode, in) instanceof Request.Write write) {
            return write;
        }
        throw new MalformedException("operation " + opCode + " is not a write");
    }
}
