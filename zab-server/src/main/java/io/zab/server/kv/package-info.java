/**
 * A replicated key-value store: the state machine and its HTTP routes.
 *
 * <pre>
 *   KvRoutes ──KvCommand──▶ ZabNode.propose ──log──▶ KvStore.apply
 *      ▲                                                  │
 *      └────── KvResult, KvState (an immutable view) ─────┘
 * </pre>
 *
 * <p>Start at {@link io.zab.server.kv.KvStore}. Only the apply thread changes the store. The HTTP threads read
 * immutable views of it.
 */
@NullMarked
package io.zab.server.kv;

import org.jspecify.annotations.NullMarked;
