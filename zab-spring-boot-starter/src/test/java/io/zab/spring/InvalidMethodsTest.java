package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.zab.Codec;
import io.zab.recipes.queue.Delivery;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import tools.jackson.databind.json.JsonMapper;

@Tag("integration")
class InvalidMethodsTest {
    record Task(Runnable action) {}

    static class BadCron {
        @ZabScheduled(cron = "0 0 25 * * *")
        void work() {}
    }

    static class BadZone {
        @ZabScheduled(cron = "0 0 2 * * *", zone = "Paris")
        void work() {}
    }

    static class ZeroRate {
        @ZabScheduled(fixedRate = "0s")
        void work() {}
    }

    static class RateWithoutUnit {
        @ZabScheduled(fixedRate = "30")
        void work() {}
    }

    static class NoSchedule {
        @ZabScheduled
        void work() {}
    }

    static class JobWithParameter {
        @ZabScheduled(fixedRate = "1h")
        void work(String text) {}
    }

    static class AlsoScheduled {
        @ZabScheduled(fixedRate = "1h")
        @Scheduled(fixedRate = 1)
        void work() {}
    }

    static class Asynchronous {
        @ZabScheduled(fixedRate = "1h")
        @Async
        void work() {}
    }

    static class Static {
        @ZabScheduled(fixedRate = "1h")
        static void work() {}
    }

    @Scope("prototype")
    static class Prototype {
        @ZabScheduled(fixedRate = "1h")
        void work() {}
    }

    static class SameName {
        @ZabScheduled(name = "report", fixedRate = "1h")
        void work() {}

        @ZabScheduled(name = "report", fixedRate = "2h")
        void workMore() {}
    }

    static class ReturnsFuture {
        @ZabListener("q")
        CompletableFuture<Void> work(String text) {
            return new CompletableFuture<>();
        }
    }

    static class NoPayload {
        @ZabListener("q")
        void work() {}
    }

    static class UnknownPayload {
        @ZabListener("q")
        void work(Delivery<?> delivery) {}
    }

    static class UnreadablePayload {
        @ZabListener("q")
        void work(Task task) {}
    }

    static class UnknownPlaceholder {
        @ZabListener("${undefined}")
        void work(String text) {}
    }

    static class ZeroConcurrency {
        @ZabListener(value = "q", concurrency = "0")
        void work(String text) {}
    }

    static class MissingCodec {
        @ZabListener(value = "q", codec = "absent")
        void work(String text) {}
    }

    static class OtherCodec {
        @Bean
        static Codec<Long> longs() {
            return Codec.longs();
        }

        @ZabListener(value = "q", codec = "longs")
        void work(String text) {}
    }

    static class InitialDelayWithoutUnit {
        @ZabScheduled(fixedDelay = "1h", initialDelay = "30")
        void work() {}
    }

    static class SeveralNames {
        @ZabListener("#{{'a', 'b'}}")
        void work(String text) {}
    }

    static class NullName {
        @ZabListener("#{null}")
        void work(String text) {}
    }

    static class UnclearSwitch {
        @ZabListener(value = "q", enabled = "maybe")
        void work(String text) {}
    }

    static class Suspending {
        @ZabListener("q")
        Object work(String text, Continuation<Object> continuation) {
            return text;
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments(BadCron.class, "0 0 25 * * *"),
                arguments(BadZone.class, "zone is \"Paris\""),
                arguments(ZeroRate.class, "fixedRate is \"0s\""),
                arguments(RateWithoutUnit.class, "Add a unit: ms, s, m, h or d"),
                arguments(NoSchedule.class, "exactly one of cron, fixedRate and fixedDelay"),
                arguments(InitialDelayWithoutUnit.class, "initialDelay is \"30\""),
                arguments(SeveralNames.class, "gives [a, b]"),
                arguments(NullName.class, "gives null"),
                arguments(UnclearSwitch.class, "Use true or false"),
                arguments(JobWithParameter.class, "other parameters than one JobRun"),
                arguments(AlsoScheduled.class, "Remove @Scheduled"),
                arguments(Asynchronous.class, "Remove @Async"),
                arguments(Suspending.class, "Kotlin suspend function"),
                arguments(Static.class, "is static"),
                arguments(Prototype.class, "not a singleton"),
                arguments(SameName.class, "\"report\" is already used by"),
                arguments(ReturnsFuture.class, "returns CompletableFuture"),
                arguments(NoPayload.class, "has 0 parameters"),
                arguments(UnknownPayload.class, "type is unknown"),
                arguments(UnreadablePayload.class, "Task.action"),
                arguments(UnknownPlaceholder.class, "${undefined}"),
                arguments(ZeroConcurrency.class, "concurrency is \"0\""),
                arguments(MissingCodec.class, "absent"),
                arguments(OtherCodec.class, "reads class java.lang.Long"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeFailsTheStartAndNamesTheBeanAndTheMethod(Class<?> type, String problem, @TempDir Path directory) {
        Contexts.standalone(directory)
                .withBean(JsonMapper.class, () -> new JsonMapper())
                .withUserConfiguration(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(type.getSimpleName() + ".work", "of bean \"", problem));
    }
}
