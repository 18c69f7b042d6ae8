/**
 * A runnable zab node with an HTTP API and a live page, and the operator's commands. It is a program, not a library:
 * it prints, exits and configures logging, and its classes may change in any version.
 *
 * <p>A package uses only those below it:
 *
 * <pre>
 *   cli       one class per command
 *   zookeeper runs a node from a zoo.cfg; its subpackage export reads ZooKeeper's files
 *   node      starts and closes a node, its network and the operator's routes
 *   program   argument parsing, help, output and exit status
 *   client    the HTTP client that the commands use
 *   kv        the key-value state machine; /kv, /dump and /entries
 * </pre>
 *
 * <p>For {@code zab start}, {@code SettingSources} merges the file, the environment and the flags. {@code NodeCommand} adds the key-value
 * store and the recipes to the builder, and {@code NodeRuntime} closes the node, its transport and its port. The operator's commands and
 * the console are clients of the port's routes. Commands such as {@code verify}, {@code salvage} and {@code restore} work on files instead.
 *
 * <p>The HTTP server and the other routes are in the module zab-http-core, which {@code io.zab.http.internal.port} maps.
 */
@NullMarked
package io.zab.server;

import org.jspecify.annotations.NullMarked;
