package io.zab.message;

import io.zab.PeerId;
import io.zab.Zxid;

/**
 * One peer's entry in the replicated table that deduplicates requests (rules A1, A2).
 *
 * @param peer the peer
 * @param incarnation the zxid of the registration record of the peer's current process
 * @param boot the id of that process
 * @param lastSequence the sequence number of its last applied request, or 0 if there is none
 */
public record PeerEntry(PeerId peer, Zxid incarnation, BootId boot, long lastSequence) {}
