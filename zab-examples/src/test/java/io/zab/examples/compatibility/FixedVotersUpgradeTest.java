package io.zab.examples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Upgrades nodes of the last release with fixed voters, which speak only wire version 1, to the builder's defaults. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class FixedVotersUpgradeTest extends ProcessUpgrade {
    private static final int OLD_LIMIT = 1 << 20;
    private static final int NEW_LIMIT = 2 << 20;

    private String peers;
    private long acknowledged;

    @Test
    void oldFoundersTakeANewFoundersPayloadLimitAndAreThenUpgraded() throws Exception {
        List<Integer> ports = FreePorts.find(IDS.size());
        peers = IDS.stream().map(id -> id + "=127.0.0.1:" + ports.get(id - 1)).collect(Collectors.joining(","));
        release = withTestClasses(BaselineRelease.exampleJar());
        for (int id : IDS) {
            nodes.put(id, launch(id, id == 3 ? CURRENT : release));
        }
        awaitLeader();

        for (int old : List.of(1, 2)) {
            roundOnEachNode();
            verifyStep();
            assertEqualState();
            restart(old, CURRENT, true);
        }

        for (int id : IDS) {
            await("dynamic membership on node " + id, () -> number(id, "level") == 2);
            await("a write at the higher limit", () -> tryWrite(id, NEW_LIMIT));
        }
        assertEqualState();
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        boolean old = !classPath.equals(CURRENT);
        List<String> arguments =
                List.of("" + id, peers, "" + dataDir(id), "" + (old ? OLD_LIMIT : NEW_LIMIT), "" + old);
        return new ChildJvm(classPath, BuilderNode.class.getName(), arguments, home(id).resolve("log"), true);
    }

    @Override
    int leaderSeenBy(int id) throws IOException {
        return (int) number(id, "leader");
    }

    @Override
    boolean tryRound(int id, String name) throws IOException {
        return tryWrite(id, id == 3 ? NEW_LIMIT : OLD_LIMIT);
    }

    private boolean tryWrite(int id, int bytes) throws IOException {
        boolean written = ask(nodes.get(id), "write", "" + bytes).equals("" + bytes);
        acknowledged += written ? bytes : 0;
        return written;
    }

    /** Checks that an old node keeps the voters fixed. */
    @Override
    void verifyStep() throws IOException {
        for (int id : IDS) {
            assertThat(number(id, "level")).isOne();
        }
    }

    /** A write whose outcome was unknown may add to the total. */
    @Override
    void assertEqualState() throws Exception {
        await("equal totals with all acknowledged writes", () -> {
            long total = number(1, "total");
            return total >= acknowledged && number(2, "total") == total && number(3, "total") == total;
        });
    }

    private long number(int id, String command) throws IOException {
        return Long.parseLong(ask(nodes.get(id), command, ""));
    }
}
