package io.zab.zookeeper.internal.wire;

import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the body of a request. The log stores writes as clients sent them, so what this class accepts as a write is
 * part of the mount's format.
 */
public final class RequestDecoder {
    private RequestDecoder() {}

    public static Request decode(int opCode, JuteReader in) throws MalformedException {
        return switch (opCode) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
                new Request.Create(
                        opCode,
                        in.readString(),
                        in.readBuffer(),
                        AclEntry.readList(in),
                        in.readInt(),
                        opCode == OpCode.CREATE_TTL ? in.readLong() : -1);
            case OpCode.DELETE -> new Request.Delete(in.readString(), in.readInt());
            case OpCode.SET_DATA -> new Request.SetData(in.readString(), in.readBuffer(), in.readInt());
            case OpCode.SET_ACL -> new Request.SetAcl(in.readString(), AclEntry.readList(in), in.readInt());
            case OpCode.MULTI -> new Request.Multi(parts(in, RequestDecoder::writePart));
            case OpCode.EXISTS -> new Request.Exists(in.readString(), in.readBoolean());
            case OpCode.GET_DATA -> new Request.GetData(in.readString(), in.readBoolean());
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2 ->
                new Request.GetChildren(in.readString(), in.readBoolean(), opCode == OpCode.GET_CHILDREN2);
            case OpCode.GET_ACL -> new Request.GetAcl(in.readString());
            case OpCode.GET_ALL_CHILDREN_NUMBER -> new Request.CountDescendants(in.readString());
            case OpCode.GET_EPHEMERALS -> new Request.GetEphemerals(in.readString());
            case OpCode.MULTI_READ -> new Request.MultiRead(parts(in, RequestDecoder::readPart));
            case OpCode.WHO_AM_I -> new Request.WhoAmI();
            case OpCode.ADD_WATCH -> new Request.AddWatch(in.readString(), in.readInt());
            case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES ->
                new Request.CheckWatches(in.readString(), in.readInt(), opCode == OpCode.REMOVE_WATCHES);
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 ->
                new Request.SetWatches(
                        in.readLong(),
                        in.readStrings(),
                        in.readStrings(),
                        in.readStrings(),
                        opCode == OpCode.SET_WATCHES2 ? in.readStrings() : List.of(),
                        opCode == OpCode.SET_WATCHES2 ? in.readStrings() : List.of());
            case OpCode.SYNC -> new Request.Sync(in.readString());
            case OpCode.AUTH -> {
                in.readInt(); // The type field is unused.
                yield new Request.Auth(in.readString(), in.readBuffer());
            }
            case OpCode.SASL -> new Request.SaslToken(in.readBuffer());
            case OpCode.PING -> Request.Plain.PING;
            case OpCode.CLOSE_SESSION -> Request.Plain.CLOSE_SESSION;
            case OpCode.RECONFIG -> Request.Plain.RECONFIG;
            default -> Request.Plain.UNKNOWN;
        };
    }

    private interface PartDecoder<T> {
        T decode(int opCode, JuteReader in) throws MalformedException;
    }

    private static <T> List<T> parts(JuteReader in, PartDecoder<T> decoder) throws MalformedException {
        List<T> parts = new ArrayList<>();
        while (true) {
            int opCode = in.readInt();
            boolean done = in.readBoolean();
            in.readInt(); // Only replies use the error field.
            if (done) {
                return parts;
            }
            parts.add(decoder.decode(opCode, in));
        }
    }

    private static Request.Write writePart(int opCode, JuteReader in) throws MalformedException {
        Request.Write part = switch (opCode) {
            case OpCode.CHECK -> new Request.Check(in.readString(), in.readInt());
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.DELETE,
                    OpCode.SET_DATA -> (Request.Write) decode(opCode, in);
            default -> throw new MalformedException("a multi cannot contain operation " + opCode);
        };
        return part instanceof Request.Create create ? createPart(create) : part;
    }

    /** In a multi, ZooKeeper checks the flags while it decodes, and the flag alone makes a container. */
    private static Request.Create createPart(Request.Create create) throws MalformedException {
        boolean hasTtl = create.opCode() == OpCode.CREATE_TTL;
        if (!create.hasValidFlags() || (create.hasTtlFlag() && !hasTtl)) {
            throw new MalformedException("operation " + create.opCode() + " in a multi has flags " + create.flags());
        }
        return create.hasContainerFlag() && !hasTtl
                ? new Request.Create(
                        OpCode.CREATE_CONTAINER,
                        create.path(),
                        create.data(),
                        create.acl(),
                        create.flags(),
                        create.ttl())
                : create;
    }

    /** A part of a multiRead sets no watch. */
    private static Request.Read readPart(int opCode, JuteReader in) throws MalformedException {
        String path = in.readString();
        in.readBoolean();
        return switch (opCode) {
            case OpCode.GET_DATA -> new Request.GetData(path, false);
            case OpCode.GET_CHILDREN -> new Request.GetChildren(path, false, false);
            default -> throw new MalformedException("a multiRead cannot contain operation " + opCode);
        };
    }
}
