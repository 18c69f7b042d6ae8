/**
 * The commands: their options, output and exit status. Each has a class of its name, such as {@code StatusCommand}, and
 * {@link io.zab.server.cli.ServerCommands} lists them all.
 */
@NullMarked
package io.zab.server.cli;

import org.jspecify.annotations.NullMarked;
