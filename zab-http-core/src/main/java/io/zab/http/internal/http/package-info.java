/**
 * An HTTP server on Jetty, with bounded connections and memory.
 *
 * <p>Start at {@link io.zab.http.internal.http.HttpServer}. An {@code Exchange} carries one request from the connection to the
 * {@link io.zab.http.internal.http.Routes} and back, within the {@code Bounds}. Routes do not see Jetty's types.
 *
 * <p>The server knows no route. Each {@code Route} declares its method, its path and the right that it needs, and {@code TokenGate} checks
 * that right before the handler runs. A handler returns a future, so no thread waits for the cluster.
 *
 * <p>{@code RequestLimit} keeps an eighth of the connections free of waiting requests, and {@code ConnectionLimit} closes the oldest of those
 * for a new client. A probe waits for nothing and is not counted, so it always gets an answer.
 */
@NullMarked
package io.zab.http.internal.http;

import org.jspecify.annotations.NullMarked;
