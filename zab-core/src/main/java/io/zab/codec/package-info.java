/**
 * The built-in codecs, and the layouts that show whether two of them can read each other's bytes. Internal: applications use
 * {@link io.zab.Codec}.
 *
 * <p>Start reading at {@link io.zab.codec.Codecs}, and then at {@code RecordCodec}.
 */
@NullMarked
package io.zab.codec;

import org.jspecify.annotations.NullMarked;
