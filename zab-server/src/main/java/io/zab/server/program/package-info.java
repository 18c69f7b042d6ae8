/**
 * What every command needs: argument parsing, help, output, logging and exit status. Start at
 * {@link io.zab.server.program.Program}.
 */
@NullMarked
package io.zab.server.program;

import org.jspecify.annotations.NullMarked;
