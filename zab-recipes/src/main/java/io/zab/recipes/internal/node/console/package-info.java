/** The listings and actions that the console, the CLI and Actuator share. */
@NullMarked
package io.zab.recipes.internal.node.console;

import org.jspecify.annotations.NullMarked;
