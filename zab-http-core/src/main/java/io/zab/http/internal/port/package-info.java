/**
 * The HTTP port of a node, in a server and in an application. The module zab-http publishes this module with
 * renamed copies of its libraries. No class here is API.
 *
 * <p>A package uses only those below it:
 *
 * <pre>
 *   port      opens the port, and puts the routes together
 *   page      / and /live
 *   admin     /status, /health, /metrics, /members, /leader, /replicas, /upgrade and /backup
 *   records   /records, and the conversion between a record's entries and JSON
 *   recipes   /locks, /queues, /config, /work, /jobs, /holds and /console
 *   access    tokens, their rights, and the HTTPS keys
 *   http      the HTTP server, which knows no route
 *   json      reads and writes JSON
 * </pre>
 */
@NullMarked
package io.zab.http.internal.port;

import org.jspecify.annotations.NullMarked;
