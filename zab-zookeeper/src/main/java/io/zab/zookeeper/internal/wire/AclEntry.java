package io.zab.zookeeper.internal.wire;

import java.util.ArrayList;
import java.util.List;

/** Grants permissions to an identity. Its order keeps a hash set fast when hash codes collide. */
public record AclEntry(int permissions, Id id) implements Comparable<AclEntry> {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    public static List<AclEntry> readList(JuteReader in) throws MalformedException {
        int count = in.readCount(3 * Integer.BYTES);
        List<AclEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(new AclEntry(in.readInt(), Id.read(in)));
        }
        return entries;
    }

    @Override
    public int compareTo(AclEntry other) {
        return permissions != other.permissions
                ? Integer.compare(permissions, other.permissions)
                : id.compareTo(other.id);
    }

    public static void writeList(List<AclEntry> entries, JuteWriter out) {
        out.writeInt(entries.size());
        for (AclEntry entry : entries) {
            out.writeInt(entry.permissions);
            entry.id.writeTo(out);
        }
    }
}
