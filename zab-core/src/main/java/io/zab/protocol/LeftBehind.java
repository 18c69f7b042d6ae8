package io.zab.protocol;

import io.zab.PeerId;
import java.util.List;

/**
 * A leader's decision to stop waiting for slow nodes for a minute (rule L14).
 *
 * @param peers the nodes that were slow
 * @param waitsForNone whether this is the second decision within a minute, which applies to every node
 */
public record LeftBehind(List<PeerId> peers, boolean waitsForNone) {}
