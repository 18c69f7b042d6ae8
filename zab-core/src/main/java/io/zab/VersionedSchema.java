package io.zab;

import org.jspecify.annotations.Nullable;

/** Lets a {@link TypedOnDiskStateMachine} change its schema at the same log position on all nodes. */
public interface VersionedSchema extends OnDiskState {
    /**
     * Returns the last mount version that changes the schema. A node refuses a mount with a lower version. A simulation, which has no
     * mount, migrates to it before the first command.
     */
    int latestSchemaVersion();

    /**
     * Returns why the open database cannot migrate to this version, or null if it may. This node then keeps the version inactive, so that
     * another release can still start. Any thread calls it, and it must neither block nor throw.
     */
    default @Nullable String schemaProblem(int version) {
        return null;
    }

    /**
     * Returns whether the migration to this version has ended, with or without success. Until then, this node holds the commands of that
     * version back. Any thread calls it, and it must neither block nor throw.
     */
    default boolean hasMigrated(int version) {
        return true;
    }

    /**
     * Returns why the schema lacks what the commands of this version rely on, or null. This node then fails their proposals with a
     * {@link NotAppliedException}. Any thread calls it, and it must neither block nor throw.
     */
    default @Nullable String migrationFailure(int version) {
        return null;
    }

    /**
     * Brings the schema to a mount version that has just become active. The rules of {@code apply} hold: it must be deterministic, only
     * {@link #commit} stores its changes, and an exception stops the node. It is not called for a restored snapshot.
     * A salvage that loses commands calls it once at its end, with the active version and the current time.
     *
     * @param version may skip versions. Store it in the database, and ignore a version that is not higher than the stored one
     * @param activation the position and time of the activation. Its payload is opaque
     */
    void migrateSchema(int version, Transaction activation);

    /**
     * Checks or completes the state that {@link Backups#create} has received, in which {@code version} will be active without a migration.
     * The database is not open.
     */
    default Snapshot adoptSchema(int version, Snapshot state) {
        return state;
    }
}
