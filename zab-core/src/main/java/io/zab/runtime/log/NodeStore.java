package io.zab.runtime.log;

import io.zab.storage.Store;

/** The store, with the two guards that a thread needs before it writes a file there. */
public record NodeStore(Store store, StoreUsers users, DiskSpace space) {}
