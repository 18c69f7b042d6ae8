/** The decisions that nodes make together on top of the log. Internal, and as pure as {@code io.zab.protocol}. */
@NullMarked
package io.zab.protocol.control;

import org.jspecify.annotations.NullMarked;
