package io.zab.examples.compatibility;

import static io.zab.examples.compatibility.ProcessUpgrade.CURRENT;
import static io.zab.examples.compatibility.ProcessUpgrade.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.http.internal.Waits;
import io.zab.server.ChildJvm;
import io.zab.transport.netty.Tls;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs TLS groups in two current processes with one port each, and a released one with a port for each group. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class SharedPortUpgradeTest {
    private static final int GROUPS = 4;

    private final List<ChildJvm> processes = new ArrayList<>();
    private final List<Integer> ports = FreePorts.find(2 + GROUPS);

    @TempDir
    Path directory;

    SharedPortUpgradeTest() throws IOException {}

    @AfterEach
    void killProcesses() throws InterruptedException {
        for (ChildJvm process : processes) {
            process.kill();
            process.awaitExit();
        }
    }

    @Test
    void aReleasedProcessWithAPortForEachGroupIsAPeerOfSharingProcesses() throws Exception {
        String release = BaselineRelease.exampleJar() + File.pathSeparator + Path.of("target/test-classes");
        Tls.createSharedKey(directory.resolve("key"));
        ChildJvm one = launch(1, CURRENT, true);
        ChildJvm two = launch(2, CURRENT, true);
        ChildJvm released = launch(3, release, false);

        open(one, 0);
        for (int group = 0; group < GROUPS; group++) {
            open(released, group);
        }
        await("the reason in the status", () -> ask(released, "peers", "g1").contains("no node of cluster \"g1\""));
        for (int group = 0; group < GROUPS; group++) {
            open(two, group);
            if (group > 0) {
                open(one, group);
            }
        }
        assertAllServe(released, one, "first");

        two.kill();

        assertAllServe(one, released, "second");
        assertThat(released.logTail()).doesNotContain("ERROR");
    }

    private ChildJvm launch(int id, String classPath, boolean sharePort) throws IOException {
        List<String> arguments = List.of(
                "" + id,
                directory.resolve("" + id).toString(),
                directory.resolve("key").toString(),
                "" + sharePort);
        ChildJvm process =
                new ChildJvm(classPath, GroupsNode.class.getName(), arguments, directory.resolve(id + ".log"), true);
        processes.add(process);
        return process;
    }

    private void open(ChildJvm process, int group) throws IOException {
        ask(
                process,
                "open",
                "g%d 1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                        .formatted(group, ports.get(0), ports.get(1), ports.get(2 + group)));
    }

    private static void assertAllServe(ChildJvm writer, ChildJvm reader, String round) throws Exception {
        for (int group = 0; group < GROUPS; group++) {
            String name = "g" + group;
            await(
                    "a write to " + name,
                    () -> ask(writer, "write", name + " " + round + name).equals("stored"));
            await("a read of " + name, () -> ask(reader, "read", name).equals(round + name));
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Waits.until(ChildJvm.DEADLINE, 50, () -> what, condition::call);
    }
}
