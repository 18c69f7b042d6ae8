package io.zab.message;

import io.zab.Zxid;

/**
 * The state in which a process found its data directory at startup. Peers exchange it when they connect. A directory
 * that holds less than was observed under an earlier process has been rolled back (rule B9).
 *
 * @param storage the directory's id
 * @param boot the process's id
 * @param promise the accepted epoch found at startup
 * @param last the last durable zxid found at startup
 */
public record Opening(StorageId storage, BootId boot, Promise promise, Zxid last) {
    /** Returns the startup state of process {@code boot}, given what it recovered. */
    public static Opening of(Recovered found, BootId boot) {
        return new Opening(found.storage(), boot, found.promise(), found.range().last());
    }
}
