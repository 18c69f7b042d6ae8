package io.zab.benchmarks.transactions;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;

/** A table's keys and values in etcd. Each key begins with the table's number. */
record EtcdTable(Table table, int number, boolean descending) {
    private static final ByteSequence ZERO = ByteSequence.from(new byte[1]);

    /** Returns the least key above this one. */
    static ByteSequence after(ByteSequence key) {
        return key.concat(ZERO);
    }

    ByteSequence start() {
        return prefix(number);
    }

    ByteSequence end() {
        return prefix(number + 1);
    }

    private static ByteSequence prefix(int number) {
        return ByteSequence.from(
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    ByteSequence key(Object key) {
        return start().concat(ByteSequence.from(ordered(encode(table.key(), key))));
    }

    Op put(Object key, Object value) {
        return Op.put(key(key), ByteSequence.from(encode(table.value(), value)), PutOption.DEFAULT);
    }

    Map.Entry<Object, Object> decode(KeyValue stored) throws IOException {
        byte[] key = stored.getKey().getBytes();
        return Map.entry(
                decode(table.key(), ordered(Arrays.copyOfRange(key, Integer.BYTES, key.length))),
                decode(table.value(), stored.getValue().getBytes()));
    }

    /** Inverts a descending table's key in place. */
    private byte[] ordered(byte[] key) {
        for (int i = 0; descending && i < key.length; i++) {
            key[i] = (byte) ~key[i];
        }
        return key;
    }

    private static byte[] encode(Columns columns, Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            columns.write(value, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static Object decode(Columns columns, byte[] bytes) throws IOException {
        return columns.read(new DataInputStream(new ByteArrayInputStream(bytes)));
    }
}
