/**
 * An HTTP server on Jetty, with bounded connections and memory.
 *
 * <p>Start at {@link io.zab.http.internal.http.HttpServer}. An {@code Exchange} carries one request from the connection to the
 * {@link io.zab.http.internal.http.Routes} and back, within the {@code Bounds}. Routes do not see Jetty's types.
 */
@NullMarked
package io.zab.http.internal.http;

import org.jspecify.annotations.NullMarked;
