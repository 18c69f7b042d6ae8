package io.zab.testkit.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.zab.testkit.scenario.Scenario;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs tests and scenarios in this JVM and prints one line for each: {@code TEST name PASSED}, {@code TEST name FAILED
 * 3} or {@code TEST name MISSING}.
 */
final class NamedTests {
    private NamedTests() {}

    /** Arguments: test classes, {@code Class#method} names and scenario paths. */
    public static void main(String[] args) throws IOException {
        PrintStream out = System.out;
        for (String name : args) {
            int failed = name.endsWith(".txt") ? play(Path.of(name)) : test(name);
            out.println("TEST " + name + (failed > 0 ? " FAILED " + failed : failed == 0 ? " PASSED" : " MISSING"));
        }
        System.exit(0);
    }

    private static int play(Path scenario) throws IOException {
        String expected = Files.readString(scenario);
        try {
            return new Scenario(expected).play().equals(expected) ? 0 : 1;
        } catch (RuntimeException | AssertionError e) {
            return 1; // An invariant, an expectation or an internal check failed.
        }
    }

    /** Returns the number of failed tests, or -1 if the name matches no test. */
    private static int test(String name) {
        Set<String> failed = new TreeSet<>();
        Set<String> run = new TreeSet<>();
        Launcher launcher = LauncherFactory.create();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(name.contains("#") ? selectMethod(name) : selectClass(name))
                        .build(),
                new TestExecutionListener() {
                    @Override
                    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                        if (result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
                            failed.add(test.getUniqueId());
                        } else if (test.isTest()) {
                            run.add(test.getUniqueId());
                        }
                    }
                });
        return failed.isEmpty() && run.isEmpty() ? -1 : failed.size();
    }
}
