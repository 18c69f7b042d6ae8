package io.zab.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.job.JobOptions;
import io.zab.recipes.queue.ConsumerOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;

@Tag("integration")
class MethodCallsTest {
    @Test
    void explicitTimeoutThatEqualsTheDefaultIsKept() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.refresh();
            MethodCalls calls = new MethodCalls(context);
            JobOptions job = JobOptions.defaults();
            ConsumerOptions consumer = ConsumerOptions.defaults();

            assertThat(calls.complete(job.catchUp(2), "a").stopTimeout()).hasSeconds(30);
            assertThat(calls.complete(job.stopTimeout(job.stopTimeout()), "a").stopTimeout())
                    .hasSeconds(10);
            assertThat(calls.complete(consumer, "a").closeTimeout()).hasSeconds(30);
            assertThat(calls.complete(consumer.closeTimeout(consumer.closeTimeout()), "a")
                            .closeTimeout())
                    .hasSeconds(20);
        }
    }
}
