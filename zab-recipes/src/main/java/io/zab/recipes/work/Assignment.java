package io.zab.recipes.work;

import io.zab.PeerId;
import java.util.Optional;

/**
 * A work item and its owner.
 *
 * @param item the item's name
 * @param weight its weight
 * @param owner the node of the worker that owns it; empty if it is unowned
 * @param token the fencing token of its current or last owner; 0 if it never had one
 */
public record Assignment(String item, int weight, Optional<PeerId> owner, long token) {}
