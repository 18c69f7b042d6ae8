package io.zab.zookeeper.internal.tree;

import io.zab.zookeeper.internal.auth.Acl;

/** An event for watches. Only a connection that may read under {@code acl} receives it. */
public record Change(Type type, String path, Acl acl) {
    /** The event types, with their codes on the wire. */
    public enum Type {
        CREATED(1),
        DELETED(2),
        DATA_CHANGED(3),
        CHILDREN_CHANGED(4);

        private final int code;

        Type(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
