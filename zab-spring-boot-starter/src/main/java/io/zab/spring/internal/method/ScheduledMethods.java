package io.zab.spring.internal.method;

import static io.zab.spring.internal.method.BeanMethod.require;

import io.zab.embedded.Cron;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.Schedule;
import io.zab.spring.ZabScheduled;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.scheduling.annotation.Scheduled;

/** Makes jobs of {@link ZabScheduled} methods. */
final class ScheduledMethods {
    private ScheduledMethods() {}

    /** Returns null if the job is disabled. */
    static @Nullable Binding bind(BeanMethod method, ZabScheduled annotation, Coordination zab) {
        require(
                method.parameterCount() == 0
                        || (method.parameterCount() == 1 && method.parameter().toClass() == JobRun.class),
                "The method has other parameters than one JobRun. Remove them");
        String cron = method.resolve(annotation.cron());
        String rate = method.resolve(annotation.fixedRate());
        String zone = method.resolve(annotation.zone());
        require(cron.isEmpty() != rate.isEmpty(), "Set exactly one of cron and fixedRate");
        require(zone.isEmpty() || rate.isEmpty(), "zone has no effect on fixedRate. Remove it, or use cron");
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return null;
        }
        String given = method.resolve(annotation.name());
        String name = given.isEmpty() ? method.name() : given;
        JobOptions options = method.reference(annotation.options(), JobOptions.class, JobOptions.defaults());
        Job job = zab.job(name, cron.isEmpty() ? every(rate) : Cron.of(cron, zone(zone)), options);
        // The future of a stop does not complete while the task ignores its interrupt.
        long stopMillis = options.stopTimeout().plusSeconds(1).toMillis();
        return new Binding(name, () -> {
            JobRunner runner = job.run(method::invoke);
            return () -> runner.stop().copy().completeOnTimeout(null, stopMillis, TimeUnit.MILLISECONDS);
        });
    }

    private static Schedule every(String rate) {
        require(!rate.matches("[+-]?\\d+"), "fixedRate is \"" + rate + "\". Add a unit, as in 500ms, 30s or 5m");
        try {
            return Schedule.every(DurationStyle.detectAndParse(rate));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("fixedRate is \"" + rate + "\": " + e.getMessage(), e);
        }
    }

    private static ZoneId zone(String zone) {
        try {
            return ZoneId.of(zone.isEmpty() ? "UTC" : zone);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("zone is \"" + zone + "\". Use a time zone such as Europe/Paris", e);
        }
    }
}
