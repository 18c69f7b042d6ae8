package io.zab.record.view;

/**
 * A value that an update stores as these bytes. It has passed {@link io.zab.codec.MapCodec#requireStorable}.
 *
 * @param since the lowest version that can read it and its key
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared with equals.
public record EncodedValue(byte[] bytes, int since) {}
