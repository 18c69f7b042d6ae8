package io.zab.recipes.internal.process.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskThreadsTest {
    @Test
    void runIsGivenBackIfTheLauncherCannotStartItsThread() {
        TaskThreads threads = new TaskThreads("thread", "job", _ -> {}, Thread::new, _ -> {
            throw new OutOfMemoryError("unable to create native thread");
        });
        List<Throwable> ends = new ArrayList<>();

        threads.launch(null, ends::add);

        assertThat(ends).singleElement().isInstanceOf(TaskStarter.NotLaunchedException.class);
    }
}
