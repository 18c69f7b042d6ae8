package io.zab;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * A committed transaction, as passed to {@link StateMachine#apply}. It is identical on every node.
 *
 * @param zxid the position in the total order; its epoch is that of the leader that ordered the transaction
 * @param proposer the node on which the application proposed it. A later observer may reuse an observer's id
 * @param leaderTime the leader's wall-clock time when it ordered the transaction. This is the only clock that a
 *     deterministic state machine may use. It is not monotonic: it goes back if the leader's clock is set back, and may
 *     jump either way when the leader changes. For leases, keep the maximum seen so far
 * @param payload the proposed bytes, as a read-only buffer at position 0. It stays valid after {@code apply} returns,
 *     but keeps a much larger array in memory, so copy any bytes that you retain
 */
public record Transaction(Zxid zxid, PeerId proposer, Instant leaderTime, ByteBuffer payload) {}
