package io.zab.testkit.internal.model;

import io.zab.message.StorageId;

/**
 * The origin of a message.
 *
 * @param peer the sending peer
 * @param storage the directory that its process opened
 * @param rolledBack whether that directory had been rolled back
 */
public record Sender(ModelPeer peer, StorageId storage, boolean rolledBack) {}
