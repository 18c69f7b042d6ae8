package io.zab.server.kv;

import io.zab.Zxid;
import io.zab.http.internal.http.Keys;

/**
 * A key with its value.
 *
 * @param key 1 to {@link Keys#BYTES_MAX} bytes of UTF-8
 * @param zxid the zxid of the key's last change, which compare-and-set uses as the version
 * @param value the value; must not be modified
 */
public record KvEntry(String key, Zxid zxid, byte[] value) {}
