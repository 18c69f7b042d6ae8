package io.zab.micrometer;

import java.util.function.Supplier;

/** The gauges of single queues and jobs that the shipped alert rules read. */
enum AlertGauge {
    OLDEST_AGE("zab.queue.oldest.age", "Seconds for which a message has been ready the longest", "queue"),
    FULL("zab.queue.full", "1 while the queue is at one of its own bounds", "queue"),
    RUNNERS("zab.jobs.runners", "Instances that can run the job", "name"),
    LAST_FAILED("zab.jobs.last.failed", "1 if the job's last run failed", "name");

    private static final double USUAL_AGE_SECONDS = 60;

    private final String meter;
    private final String description;
    private final String tag;

    AlertGauge(String meter, String description, String tag) {
        this.meter = meter;
        this.description = description;
        this.tag = tag;
    }

    void bind(Meters meters, String name, Supplier<Number> value) {
        meters.gauge(meter, description, value, tag, name);
    }

    /** Returns 0 for a healthy value, and more for a worse one. */
    double severity(double value) {
        return switch (this) {
            case OLDEST_AGE -> value < USUAL_AGE_SECONDS ? 0 : value;
            case RUNNERS -> value == 0 ? 1 : 0;
            case FULL, LAST_FAILED -> value;
        };
    }

    boolean isOfQueue() {
        return this == OLDEST_AGE || this == FULL;
    }
}
