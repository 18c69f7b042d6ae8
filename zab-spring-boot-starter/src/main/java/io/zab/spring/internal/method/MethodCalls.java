package io.zab.spring.internal.method;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.zab.embedded.internal.Key;
import io.zab.recipes.Limits;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.queue.ConsumerOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskDecorator;
import org.springframework.util.ReflectionUtils;

/** Applies the application's shutdown timeout, threads, decorators and observations to the annotated methods. */
final class MethodCalls {
    /** How long another thread has to begin a call that a decorator has passed to it. */
    private static final int BEGIN_SECONDS = 5;

    private final Duration shutdownTimeout;
    private final boolean virtual;
    private final @Nullable ClassLoader loader;
    private final ObservationRegistry observations;
    private final List<TaskDecorator> decorators;

    MethodCalls(ApplicationContext context) {
        shutdownTimeout = shutdownTimeout(context.getEnvironment());
        virtual = context.getEnvironment().getProperty("spring.threads.virtual.enabled", Boolean.class, false);
        loader = context.getClassLoader();
        observations = context.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP);
        boolean required = flag(context, Key.TASKS_REQUIRE_DECORATORS, true);
        decorators = context.getBeanProvider(TaskDecorator.class)
                .orderedStream()
                .map(each -> required ? each : new OptionalDecorator(each))
                .toList();
    }

    static boolean flag(ApplicationContext context, Key key, boolean unset) {
        return Binder.get(context.getEnvironment())
                .bind(key.toString(), Boolean.class)
                .orElseGet(() -> unset);
    }

    static Duration shutdownTimeout(Environment environment) {
        Duration timeout = Binder.get(environment)
                .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElseGet(() -> Duration.ofSeconds(30));
        return Duration.ofMillis(Math.max(0, Math.min(timeout.toMillis(), Limits.DELAY.toMillis())));
    }

    /** Fills in what the options leave unset. */
    JobOptions complete(JobOptions given, String job) {
        JobOptions options = given.hasStopTimeout() ? given : given.stopTimeout(shutdownTimeout);
        return virtual && options.threadFactory().isEmpty() ? options.threadFactory(virtualThreads(job)) : options;
    }

    /** Fills in what the options leave unset. */
    ConsumerOptions complete(ConsumerOptions given, String queue) {
        ConsumerOptions options = given.hasCloseTimeout() ? given : given.closeTimeout(shutdownTimeout);
        if (!virtual || options.executor().isPresent()) {
            return options;
        }
        ThreadFactory threads = virtualThreads(queue);
        return options.executor(task -> {
            Thread thread = threads.newThread(task);
            thread.setContextClassLoader(loader);
            thread.start();
        });
    }

    private static ThreadFactory virtualThreads(String name) {
        return Thread.ofVirtual().name("zab-" + name + "-", 0).factory();
    }

    /** Calls the method, and throws what it throws even if a decorator catches that or uses another thread. */
    void call(
            String observation,
            Supplier<Observation.Context> context,
            String name,
            KeyValues tags,
            BeanMethod method,
            Object argument)
            throws Exception {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        AtomicBoolean returned = new AtomicBoolean();
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CountDownLatch ended = new CountDownLatch(1);
        Runnable call = () -> {
            begun.complete(true);
            if (!begun.join()) {
                return; // The call has been reported as failed, and may be retried.
            }
            try {
                Observation.createNotStarted(observation, context, observations)
                        .contextualName(name)
                        .lowCardinalityKeyValues(method.tags().and(tags).and("name", name))
                        .observeChecked(() -> method.invoke(argument));
                returned.set(true);
            } catch (Exception | Error e) {
                failure.set(e);
                ReflectionUtils.rethrowRuntimeException(e);
            } finally {
                ended.countDown();
            }
        };
        try {
            for (TaskDecorator decorator : decorators) {
                call = decorator.decorate(call);
            }
            call.run();
            if (begun.completeOnTimeout(false, BEGIN_SECONDS, TimeUnit.SECONDS).get()) {
                ended.await();
            }
        } catch (RuntimeException e) {
            if (returned.get() || failure.get() == null) {
                throw e;
            }
        } finally {
            begun.complete(false);
        }
        if (!returned.get()) {
            Throwable thrown = failure.get();
            ReflectionUtils.rethrowException(
                    thrown != null
                            ? thrown
                            : new IllegalStateException("A TaskDecorator did not run " + method.name() + " within "
                                    + BEGIN_SECONDS + " s. Make it run the task before it returns"));
        }
    }
}
