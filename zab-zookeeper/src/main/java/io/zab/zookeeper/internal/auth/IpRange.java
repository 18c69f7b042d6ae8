package io.zab.zookeeper.internal.auth;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An address with an optional prefix length, as in {@code 10.0.0.0/8}. It is parsed here because every node must get the
 * same answer: the JDK's parser differs between versions and may look a name up.
 *
 * @param high the first 64 bits of the address, of which IPv4 uses 32. All bits after the prefix are 0.
 */
record IpRange(boolean v6, long high, long low, int bits) implements Comparable<IpRange> {
    private static final Comparator<IpRange> ORDER = Comparator.comparingLong(IpRange::high)
            .thenComparingLong(IpRange::low)
            .thenComparingInt(IpRange::bits)
            .thenComparing(IpRange::v6);
    private static final int TEXT_LENGTH_MAX = 64;
    private static final int IPV6_GROUPS = 8;

    /** Returns null if the text is invalid. */
    static @Nullable IpRange parse(String text) {
        if (text.length() > TEXT_LENGTH_MAX) {
            return null;
        }
        int slash = text.indexOf('/');
        String host = slash < 0 ? text : text.substring(0, slash);
        byte[] address = host.indexOf(':') >= 0 ? parseIpv6(host) : parseIpv4(host);
        if (address == null) {
            return null;
        }
        int all = Byte.SIZE * address.length;
        int bits = slash < 0 ? all : number(text.substring(slash + 1), 10, all);
        ByteBuffer padded = ByteBuffer.wrap(Arrays.copyOf(address, 2 * Long.BYTES));
        return bits < 0 ? null : new IpRange(address.length > 4, padded.getLong(), padded.getLong(), all).prefix(bits);
    }

    /** Returns the range with this prefix length that contains this address. */
    IpRange prefix(int length) {
        return new IpRange(v6, high & mask(length), low & mask(length - Long.SIZE), length);
    }

    private static long mask(int length) {
        return length <= 0 ? 0 : -1L << Math.max(0, Long.SIZE - length);
    }

    @Override
    public int compareTo(IpRange other) {
        return ORDER.compare(this, other);
    }

    private static byte @Nullable [] parseIpv4(String text) {
        String[] parts = text.split("\\.", -1);
        if (parts.length != 4) {
            return null;
        }
        byte[] address = new byte[4];
        for (int i = 0; i < 4; i++) {
            int value = number(parts[i], 10, 0xff);
            if (value < 0) {
                return null;
            }
            address[i] = (byte) value;
        }
        return address;
    }

    private static byte @Nullable [] parseIpv6(String text) {
        int gap = text.indexOf("::");
        List<String> groups = groups(gap < 0 ? text : text.substring(0, gap));
        if (gap >= 0) {
            List<String> tail = groups(text.substring(gap + 2));
            groups.addAll(Collections.nCopies(Math.max(1, IPV6_GROUPS - groups.size() - tail.size()), "0"));
            groups.addAll(tail);
        }
        if (groups.size() != IPV6_GROUPS) {
            return null;
        }
        ByteBuffer address = ByteBuffer.allocate(2 * IPV6_GROUPS);
        for (String group : groups) {
            int value = group.length() > 4 ? -1 : number(group, 16, 0xffff);
            if (value < 0) {
                return null;
            }
            address.putShort((short) value);
        }
        return address.array();
    }

    private static List<String> groups(String text) {
        return text.isEmpty() ? new ArrayList<>() : new ArrayList<>(Arrays.asList(text.split(":", -1)));
    }

    /** Returns -1 unless the text is ASCII digits with a value of at most {@code max}. */
    private static int number(String text, int radix, int max) {
        int value = text.isEmpty() ? -1 : 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) < 128 ? Character.digit(text.charAt(i), radix) : -1;
            value = value * radix + digit;
            if (digit < 0 || value > max) {
                return -1;
            }
        }
        return value;
    }
}
