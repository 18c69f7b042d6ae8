/**
 * The commands: their options, output and exit status. The command {@code xyz} is the class {@code XyzCommand}, and
 * {@link io.zab.server.cli.ServerCommands} lists them all.
 */
@NullMarked
package io.zab.server.cli;

import org.jspecify.annotations.NullMarked;
