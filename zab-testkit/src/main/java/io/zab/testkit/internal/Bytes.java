package io.zab.testkit.internal;

import io.zab.Snapshot;
import io.zab.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** Serializes snapshots and compares the resulting bytes. */
public final class Bytes {
    private Bytes() {}

    public static byte[] ofSnapshot(StateMachine machine) {
        return written(machine.snapshot());
    }

    static byte[] written(Snapshot snapshot) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            snapshot.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("the snapshot cannot be written to memory", e);
        }
        return bytes.toByteArray();
    }

    /** Returns the SHA-256 of what the snapshot writes, without keeping that. */
    public static byte[] hashOf(Snapshot snapshot) {
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            try (var out = new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), hash))) {
                snapshot.writeTo(out);
            }
            return hash.digest();
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("the state cannot be hashed", e);
        }
    }

    /** Returns printable ASCII as text, and anything else in hexadecimal. */
    public static String show(byte[] bytes) {
        for (byte each : bytes) {
            if (each < ' ' || each > '~') {
                return "0x" + HexFormat.of().formatHex(bytes);
            }
        }
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** Describes the first difference between two arrays. */
    static String difference(byte[] one, byte[] other) {
        int at = Arrays.mismatch(one, other);
        return at < 0 ? "equal" : one.length + " and " + other.length + " bytes, first difference at byte " + at;
    }
}
