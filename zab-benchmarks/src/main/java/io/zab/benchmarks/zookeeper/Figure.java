package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.EmptySampleException;
import io.zab.benchmarks.load.Sample;
import java.util.Locale;
import java.util.concurrent.Callable;

/** One measured value. Values with the same label form a line of the table. */
record Figure(String label, boolean higherIsBetter, double value) {
    /** Returns the rate of a load, which is 0 if the system stalled throughout the measured time. */
    static Figure rate(String label, Callable<Sample> load) throws Exception {
        double perSecond;
        try {
            perSecond = load.call().rate();
        } catch (EmptySampleException _) {
            perSecond = 0;
        }
        return new Figure(label + ", per second", true, perSecond);
    }

    /** Returns a figure of which less is better. */
    static Figure cost(String label, double value) {
        return new Figure(label, false, value);
    }

    static String count(int count) {
        return String.format(Locale.ROOT, "%,d", count);
    }
}
