/** Reads the text files that configure a server or a command. */
@NullMarked
package io.zab.server.text;

import org.jspecify.annotations.NullMarked;
