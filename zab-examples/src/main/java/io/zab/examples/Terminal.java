package io.zab.examples;

import java.io.PrintStream;

/**
 * The output streams of a command.
 *
 * @param out for results
 * @param err for errors and progress
 */
record Terminal(PrintStream out, PrintStream err) {}
