package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks in the bytecode that simulated code, in the library and the testkit, depends on nothing but its seed. */
class SeedAloneTest {
    private static final List<String> PREFIXES = List.of(
            "protocol.",
            "message.",
            "storage.",
            "transport.Hello",
            "Zxid",
            "PeerId",
            "testkit.internal.sim.",
            "testkit.internal.disk.",
            "testkit.internal.invariant.peer.",
            "testkit.internal.operator.",
            "testkit.internal.model.",
            "testkit.internal.invariant.cluster.",
            "testkit.history.",
            "testkit.internal.scenario.",
            "testkit.internal.run.Plan",
            "testkit.internal.run.Lengths",
            "testkit.internal.run.Worlds",
            "testkit.GuardedMachine",
            "testkit.MachineWorkload");

    /** Classes that only real processes use. */
    private static final Pattern NOT_SIMULATED = Pattern.compile(
            ".*\\.(FileDisk|ChannelFile|DirectoryLock|LockOwner|DescriptorRetry|SharingRetry|CrossDeviceMove|"
                    + "ScratchDisk|ScratchFile|"
                    + "FileRemover|SpaceReclaimer|Inspection|HistoryRecorder|NewFile|BackupFile|RestoredDirectory)\\b.*");

    /** Simulated code in the test sources, without its tests and their helpers. */
    private static final Pattern SIMULATED_IN_TESTS = Pattern.compile(".*/testkit/internal/"
            + "((operator|scenario)/(?!(\\w+Test|KnownBug|BackupRollbackRun)\\b)|sim/HealTimes\\b).*");

    private static final ImportOption MAIN = new ImportOption.DoNotIncludeTests();

    private static final List<JavaClass> SIMULATED = new ClassFileImporter()
                    .withImportOption(location -> MAIN.includes(location) || location.matches(SIMULATED_IN_TESTS))
                    .importPackages("io.zab")
                    .stream()
                    .filter(type -> PREFIXES.stream().anyMatch(prefix -> isIn(type, prefix)))
                    .filter(type -> !NOT_SIMULATED.matcher(type.getName()).matches())
                    .toList();

    /** Sources of nondeterminism, each with patterns that match the full name of a call target. */
    enum Ban {
        CLOCK("System.(nanoTime|currentTimeMillis)", "java.time.\\w+.now", "java.time.Clock", "java.util.Date"),
        RANDOMNESS(
                "Math.random",
                "Random.<init>\\(\\)",
                "ThreadLocalRandom",
                "SecureRandom",
                "randomUUID",
                "RandomGenerator.(of|getDefault)",
                "Collections.shuffle\\(java.util.List\\)"),
        THREADS("java.lang.Thread", "java.util.concurrent.(?!atomic)", "java.util.Timer", "\\.parallel(Stream)?\\("),
        FILES_AND_SOCKETS("^java.net", "^java.nio.(file|channels)", "^java.io.File\\."),
        COLLECTOR("identityHashCode", "java.lang.ref\\."),
        LOCALE(
                "(Locale|TimeZone).getDefault",
                "defaultCharset",
                "String.(getBytes|toLowerCase|toUpperCase)\\(\\)",
                "String.<init>\\(\\[B(, int, int)?\\)",
                "^java.*\\.(format|printf)\\(java.lang.String",
                "String.formatted"),
        ORDER_OF_MEMBERS("Class.getDeclared\\w+s\\("),
        /** Bytecode does not show whether a map is iterated, so every map must be insertion-ordered or sorted. */
        ORDER_OF_HASHES(
                "java.util.(Identity|Weak)?Hash(Map|Set|table).<init>",
                "java.util.(Set|Map).(of|copyOf)",
                "Collectors.(to(Unmodifiable)?(Set|Map)|groupingBy)");

        private final String calls;

        Ban(String... calls) {
            this.calls = String.join("|", calls);
        }

        List<String> brokenBy(List<JavaClass> types) {
            Pattern banned = Pattern.compile(calls);
            return types.stream()
                    .flatMap(type -> type.getAccessesFromSelf().stream())
                    .filter(access ->
                            banned.matcher(access.getTarget().getFullName()).find())
                    .map(JavaAccess::getDescription)
                    .toList();
        }
    }

    static final class Offender {
        List<Object> breaksEveryBan() {
            return List.of(
                    System.nanoTime(),
                    new SplittableRandom(),
                    Thread.currentThread(),
                    Path.of(""),
                    new WeakReference<>(this),
                    String.format("%,d", 1),
                    getClass().getDeclaredMethods(),
                    new HashMap<>());
        }
    }

    @ParameterizedTest
    @EnumSource
    void simulatedCodeDoesNotUse(Ban ban) {
        assertThat(ban.brokenBy(SIMULATED)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void eachBanDetectsAnOffender(Ban ban) {
        assertThat(ban.brokenBy(List.of(new ClassFileImporter().importClass(Offender.class))))
                .isNotEmpty();
    }

    @Test
    void allStaticFieldsAreFinal() {
        assertThat(SIMULATED.stream().flatMap(type -> type.getFields().stream()))
                .filteredOn(field -> field.getModifiers().contains(JavaModifier.STATIC))
                .allMatch(field -> field.getModifiers().contains(JavaModifier.FINAL));
    }

    @Test
    void everyListedPrefixMatchesAClass() {
        assertThat(PREFIXES).allMatch(prefix -> SIMULATED.stream().anyMatch(type -> isIn(type, prefix)));
    }

    private static boolean isIn(JavaClass type, String prefix) {
        return type.getName().startsWith("io.zab." + prefix);
    }
}
