package io.zab.spring.internal.method;

import static io.zab.spring.internal.method.BeanMethod.require;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.zab.embedded.Cron;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.Schedule;
import io.zab.spring.ZabScheduled;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.scheduling.annotation.Scheduled;

/** Makes jobs of {@link ZabScheduled} methods. */
final class ScheduledMethods {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledMethods.class);

    private ScheduledMethods() {}

    /** Returns null if the job is disabled. The position among the method's annotations counts from 1. */
    static @Nullable Binding bind(
            BeanMethod method, ZabScheduled annotation, int position, Coordination zab, MethodCalls calls) {
        if (!method.isEnabled(annotation.enabled())) {
            return null;
        }
        require(
                method.parameterCount() == 0
                        || (method.parameterCount() == 1 && method.parameter().toClass() == JobRun.class),
                "The method has other parameters than one JobRun. Remove them");
        String cron = method.resolve(annotation.cron());
        String rate = method.resolve(annotation.fixedRate());
        String zone = method.resolve(annotation.zone());
        String delay = method.resolve(annotation.fixedDelay());
        require(
                Stream.of(cron, rate, delay).filter(each -> !each.isEmpty()).count() == 1,
                "Set exactly one of cron, fixedRate and fixedDelay");
        require(zone.isEmpty() || !cron.isEmpty(), "zone has an effect only on cron. Remove it, or use cron");
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return null;
        }
        String given = method.resolve(annotation.name());
        String name = given.isEmpty() ? method.name() + (position == 1 ? "" : "." + position) : given;
        JobOptions options = method.reference(annotation.options(), JobOptions.class, JobOptions.defaults());
        String initialDelay = method.resolve(annotation.initialDelay());
        if (!initialDelay.isEmpty()) {
            options = withDuration("initialDelay", initialDelay, options::initialDelay);
        }
        Schedule schedule;
        if (!cron.isEmpty()) {
            schedule = Cron.of(cron, zone(zone));
        } else if (!rate.isEmpty()) {
            schedule = withDuration("fixedRate", rate, Schedule::every);
            if (!initialDelay.isEmpty() || !options.initialDelay().isZero()) {
                warnOfLateFirstRun(name, rate, schedule, options.initialDelay());
            }
        } else {
            schedule = withDuration("fixedDelay", delay, Schedule::fixedDelay);
        }
        Job job = zab.job(name, schedule, calls.complete(options, name));
        return new Binding(
                name,
                () -> new Binding.Scheduled(
                        name,
                        job.run(run -> calls.call(
                                "zab.job.execution", Observation.Context::new, name, KeyValues.empty(), method, run))));
    }

    /** Spring's own annotation counts the periods from the end of the initial delay. */
    private static void warnOfLateFirstRun(String name, String rate, Schedule schedule, Duration initialDelay) {
        Duration period = DurationStyle.detectAndParse(rate);
        if (period.toMinutes() > 0 && period.compareTo(initialDelay) > 0) {
            LOG.warn(
                    "The end of its initialDelay does not start a run of the job \"{}\". With fixedRate, it runs at"
                            + " multiples of {} in UTC, next at {}. For a first run after the delay, use fixedDelay",
                    name,
                    rate,
                    schedule.next(Instant.now()).orElseThrow());
        }
    }

    private static <T> T withDuration(String attribute, String text, Function<Duration, T> use) {
        require(!text.matches("[+-]?0*[1-9]\\d*"), attribute + " is \"" + text + "\". Add a unit: ms, s, m, h or d");
        try {
            return use.apply(DurationStyle.detectAndParse(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(attribute + " is \"" + text + "\": " + e.getMessage(), e);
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
