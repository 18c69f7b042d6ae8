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
 *
 * <p>{@code NodePort} puts the port and its routes together. The server uses this module directly. In an application,
 * {@code HttpPort.around} finds the port through {@code ServiceLoader} if {@code zab.http.address} is set.
 *
 * <p>The port opens before the node and closes after it. Jetty loads while the node starts, and answers only the probes until
 * {@code NodePort} replaces the routes.
 *
 * <table>
 *   <caption>What differs between the hosts</caption>
 *   <tr><th><th>Server<th>Application
 *   <tr><td>Without a token<td>{@code LocalGate} gives everything to loopback
 *       <td>{@code ApplicationGate} gives only probes, meters and the page's files
 *   <tr><td>Reasons of probes, and names of queues and jobs in meters<td>Shown
 *       <td>{@code OpenAnswers} hides them, unless the request has a token
 *   <tr><td>A backup's temporary file, first choice<td>{@code java.io.tmpdir}<td>A voter's data directory
 *   <tr><td>Threads after the close<td>Left to the exit of the process<td>{@code PortThreads} waits for them
 * </table>
 *
 * <p>An idle port has four threads of Jetty, one timer, and one thread that reloads the tokens and keys. Up to four workers build large
 * responses, and end two seconds after the last one. The routes' deadlines use the JDK's shared timer for {@code CompletableFuture}.
 */
@NullMarked
package io.zab.http.internal.port;

import org.jspecify.annotations.NullMarked;
