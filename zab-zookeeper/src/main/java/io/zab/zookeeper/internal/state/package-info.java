/** The replicated state, its commands and their formats. Nothing here reads a clock, a setting or a random source. */
@NullMarked
package io.zab.zookeeper.internal.state;

import org.jspecify.annotations.NullMarked;
