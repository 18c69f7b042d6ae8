package io.zab.heap;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.UnaryOperator;

/**
 * How much heap a garbage collector takes for a byte array. Most collectors fill regions, and waste the rest of a region that
 * the next array does not fit into.
 *
 * @param regionBytes the size of a region that arrays share
 * @param sharedBytesMax the largest array that shares a region
 * @param unitBytes what the size of a larger array is rounded up to
 */
public record ArrayLayout(long regionBytes, long sharedBytesMax, long unitBytes) {
    private static final long MIB = 1 << 20;
    private static final int HEADER_BYTES = 16;

    static final ArrayLayout COMPACT = new ArrayLayout(0, 0, 8);

    /** The layout of this JVM. */
    public static final ArrayLayout IN_USE =
            of(ArrayLayout::flag, Runtime.getRuntime().maxMemory());

    /** Whether this JVM's references take eight bytes, as with ZGC or a heap of 32 GiB. */
    public static final boolean WIDE_REFERENCES = flag("UseCompressedOops").equals("false");

    /** @param flags gives the value of a HotSpot flag, or an empty string */
    static ArrayLayout of(UnaryOperator<String> flags, long heapBytes) {
        if (flags.apply("UseSerialGC").equals("true")
                || flags.apply("UseParallelGC").equals("true")) {
            return COMPACT;
        } else if (flags.apply("UseG1GC").equals("true")) {
            long region = Long.parseLong(flags.apply("G1HeapRegionSize"));
            return new ArrayLayout(region, region / 2, region);
        } else if (flags.apply("UseShenandoahGC").equals("true")) {
            long region = Long.highestOneBit(Math.max(MIB / 4, Math.min(32 * MIB, heapBytes / 2048)));
            return new ArrayLayout(region, region, region);
        } else if (flags.apply("UseZGC").equals("true")) {
            return zgc(heapBytes);
        }
        return new ArrayLayout(MIB, MIB / 2, MIB);
    }

    /** An array of up to an eighth of a medium page shares one. A larger array gets whole pages of 2 MiB. */
    private static ArrayLayout zgc(long heapBytes) {
        long mediumPage = Long.highestOneBit(Math.max(2 * MIB, Math.min(32 * MIB, heapBytes / 32)));
        return new ArrayLayout(mediumPage, mediumPage / 8, 2 * MIB);
    }

    /** A runtime without {@code jdk.management} has no flags, and counts as G1. */
    private static String flag(String name) {
        try {
            HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return vm == null ? "" : vm.getVMOption(name).getValue();
        } catch (IllegalArgumentException | LinkageError _) {
            return "";
        }
    }

    /** Returns whether arrays lie next to each other without gaps. */
    public boolean isCompact() {
        return equals(COMPACT);
    }

    /** Returns the heap that a byte array of this length takes. */
    public long bytesOf(int length) {
        long size = (long) length + HEADER_BYTES;
        return size <= sharedBytesMax ? regionBytes / (regionBytes / size) : Math.ceilDiv(size, unitBytes) * unitBytes;
    }
}
