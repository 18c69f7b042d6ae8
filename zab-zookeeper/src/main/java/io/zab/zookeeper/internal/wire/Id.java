package io.zab.zookeeper.internal.wire;

import java.util.List;

/** An identity, or in an ACL a pattern of identities. Its order keeps a hash map fast when hash codes collide. */
public record Id(String scheme, String id) implements Comparable<Id> {
    /** The entries of all ACLs share these strings. */
    private static final List<String> COMMON_SCHEMES = List.of("world", "digest", "ip", "sasl", "x509");

    public static Id read(JuteReader in) throws MalformedException {
        String scheme = in.readString();
        int common = COMMON_SCHEMES.indexOf(scheme);
        return new Id(common < 0 ? scheme : COMMON_SCHEMES.get(common), in.readString());
    }

    public void writeTo(JuteWriter out) {
        out.writeString(scheme).writeString(id);
    }

    @Override
    public int compareTo(Id other) {
        int order = scheme.compareTo(other.scheme);
        return order != 0 ? order : id.compareTo(other.id);
    }
}
