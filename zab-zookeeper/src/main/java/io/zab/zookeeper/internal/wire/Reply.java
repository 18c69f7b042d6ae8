package io.zab.zookeeper.internal.wire;

/** A reply without its header. The body refers only to immutable values, so any thread may encode it later. */
public record Reply(ErrorCode error, Body body) {
    /** Writes the fields of a reply. */
    @FunctionalInterface
    public interface Body {
        Body NONE = _ -> {};

        void writeTo(JuteWriter out);
    }

    public static final Reply OK = of(Body.NONE);

    public static Reply of(Body body) {
        return new Reply(ErrorCode.OK, body);
    }

    public static Reply failed(ErrorCode error) {
        return new Reply(error, Body.NONE);
    }

    /** Writes one part of the reply to a multi. */
    public static void writePart(JuteWriter out, int opCode, Body body) {
        out.writeInt(opCode).writeBoolean(false).writeInt(0);
        body.writeTo(out);
    }

    public static void writeFailedPart(JuteWriter out, ErrorCode error) {
        out.writeInt(OpCode.ERROR).writeBoolean(false).writeInt(error.code()).writeInt(error.code());
    }

    public static void writeEndOfParts(JuteWriter out) {
        out.writeInt(-1).writeBoolean(true).writeInt(-1);
    }
}
