package io.zab.testkit.internal.sim;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.zab.protocol.peer.Peer;
import io.zab.testkit.internal.invariant.peer.WatchedPeer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares the two drivers of {@link Peer} in the bytecode, so that the simulator cannot miss a new input. */
class PeerCallsTest {
    private static final String RUNTIME = "io.zab.runtime";
    private static final String SIMULATOR = "io.zab.testkit.internal.sim";

    /** The methods that only the runtime calls, each with the reason. */
    private static final Map<String, String> NOT_SIMULATED = Map.ofEntries(
            entry("linkUp", "Only JvmWarmup uses the short overload. Both drivers call the full one."),
            entry("foreignNode", "A run has only one cluster."),
            entry("otherCluster", "A run has only one cluster. SecondClusterTest generates these inputs."),
            entry("connectionRefused", "It only undoes otherCluster."),
            entry("setJoinOnlyReason", "It only delays the creation of a cluster. EarlierBackupsTest covers it."),
            entry("isEmptyAndLooking", "It is a query that leaves the peer unchanged."),
            entry("claim", "Only a node of another cluster receives it."),
            entry("groupVacancies", "It lets proposals wait for a round, but each simulated input starts one."),
            entry("awaitsReadIndex", "It lets reads wait for a round, but each simulated input starts one."),
            entry("isWaitingForApply", "It lets progress wait for a round, but each simulated input starts one."),
            entry("mayDelayAppends", "It only slows the log, and the simulated disks are slow at random."),
            entry("transferNanosMax", "It only computes a deadline for Control, which has runs of its own."),
            entry("announce", "It only repeats a notification, for the status of the other followers."));

    @Test
    void simulatorCallsEveryPeerMethodOfTheRuntimeExceptThoseListed() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(RUNTIME, SIMULATOR, Peer.class.getPackageName(), WatchedPeer.class.getPackageName());

        List<String> onlyInTheRuntime = classes.get(Peer.class).getMethods().stream()
                .filter(method -> isCalledFrom(RUNTIME, method) && !isCalledFrom(SIMULATOR, method))
                .map(JavaCodeUnit::getName)
                .toList();

        assertThat(onlyInTheRuntime)
                .as("Call a new method of Peer from the simulator too, or list it with a reason")
                .containsExactlyInAnyOrderElementsOf(NOT_SIMULATED.keySet());
    }

    /** A call in {@link WatchedPeer} counts only if the driver calls that wrapper. */
    private static boolean isCalledFrom(String driver, JavaCodeUnit method) {
        return method.getAccessesToSelf().stream()
                .anyMatch(access -> access.getOriginOwner().isEquivalentTo(WatchedPeer.class)
                        ? isCalledFrom(driver, access.getOrigin())
                        : access.getOriginOwner().getPackageName().startsWith(driver));
    }
}
