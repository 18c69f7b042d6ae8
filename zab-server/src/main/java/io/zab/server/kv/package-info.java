/**
 * A replicated key-value store: the state machine, its HTTP server and a client.
 *
 * <pre>
 *   NodeClient ◀──HTTP──▶ HttpServer ──KvCommand──▶ ZabNode.propose ──log──▶ KvStore.apply
 *                          ▲                                                  │
 *                          └────── KvResult, KvState (an immutable view) ─────┘
 * </pre>
 *
 * <p>Start at {@link io.zab.server.kv.KvStore}, then {@link io.zab.server.http.HttpServer}. Only the apply thread
 * changes the store. The HTTP threads read immutable views of it.
 *
 * <p>The server runs on Jetty. An {@code Exchange} carries one request from the connection to the {@link
 * io.zab.server.http.Routes} and back, within the {@code Bounds}. Routes do not see Jetty's types.
 */
@NullMarked
package io.zab.server.kv;

import org.jspecify.annotations.NullMarked;
