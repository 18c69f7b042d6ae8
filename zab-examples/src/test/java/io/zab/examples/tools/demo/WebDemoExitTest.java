package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.Waits;
import io.zab.http.internal.page.Browser;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WebDemoExitTest {
    @TempDir
    Path folder;

    @Test
    void sigtermEndsAllNodesAndDeletesTheirData() throws Exception {
        try (DemoProcess demo = new DemoProcess(folder)) {
            List<ProcessHandle> children = pauseOneNode(demo);

            demo.process.toHandle().destroy();

            assertThat(demo.process.waitFor(Browser.DEADLINE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(children).noneMatch(WebDemoExitTest::runs);
            assertThat(folder.resolve("tmp")).isEmptyDirectory();
            assertThat(folder.resolve("demo.log")).isEmptyFile();
        }
    }

    @Test
    void pausedNodeEndsEvenIfTheDemoIsKilled() throws Exception {
        try (DemoProcess demo = new DemoProcess(folder)) {
            List<ProcessHandle> children = pauseOneNode(demo);

            demo.process.toHandle().destroyForcibly();

            await("all nodes have ended", () -> children.stream().noneMatch(WebDemoExitTest::runs));
        }
    }

    /** Returns the demo's child processes. */
    private static List<ProcessHandle> pauseOneNode(DemoProcess demo) throws Exception {
        await(
                "node 1 is paused",
                () -> demo.send(demo.url, "POST", "/nodes/1/pause").status() == 200);
        List<ProcessHandle> children = demo.children();
        assertThat(children).hasSizeGreaterThanOrEqualTo(3).allMatch(WebDemoExitTest::runs);
        return children;
    }

    /** An orphan that has ended counts as alive until init reaps it, but it has no command any more. */
    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Waits.until(Browser.DEADLINE, 100, () -> what, condition::call);
    }
}
