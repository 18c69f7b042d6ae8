package io.zab.zookeeper.internal.wire;

/** An identity, or in an ACL a pattern of identities. */
public record Id(String scheme, String id) {
    public static Id read(JuteReader in) throws MalformedException {
        return new Id(in.readString(), in.readString());
    }

    public void writeTo(JuteWriter out) {
        out.writeString(scheme).writeString(id);
    }
}
