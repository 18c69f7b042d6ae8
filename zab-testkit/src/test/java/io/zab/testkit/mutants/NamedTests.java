package io.zab.testkit.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.zab.testkit.internal.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs a test class, a {@code Class#method} or a scenario file in this JVM, up to the first failure. */
final class NamedTests implements TestExecutionListener {
    private final String name;
    private final CancellationToken cancellation = CancellationToken.create();
    private String result;
    private Throwable thrown;

    NamedTests(String name) {
        this.name = name;
        setResult(Verdict.Outcome.BROKEN, name, "no test ran");
    }

    /** Returns the line {@code TEST outcome<tab>name<tab>reason}. After a failure, the name is that of the method. */
    String run() throws IOException, ClassNotFoundException {
        if (name.endsWith(".txt")) {
            play(Files.readString(Path.of(name)));
        } else {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectors())
                            .forExecution()
                            .listeners(this)
                            .cancellationToken(cancellation)
                            .build());
        }
        return result;
    }

    /** Returns what the failed test threw. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(thrown);
    }

    private void play(String expected) {
        try {
            if (new Scenario(expected).play().equals(expected)) {
                setResult(Verdict.Outcome.SURVIVED, name, "passed");
            } else {
                setResult(Verdict.Outcome.KILLED, name, "the output differs");
            }
        } catch (RuntimeException | AssertionError e) {
            // An invariant, an expectation or an internal check failed.
            setResult(Verdict.Outcome.KILLED, name, e.toString());
        }
    }

    /** Selects a method by its name alone, whatever its parameters are. */
    private List<? extends DiscoverySelector> selectors() throws ClassNotFoundException {
        String[] parts = name.split("#", 2);
        Class<?> type = Class.forName(parts[0]);
        if (parts.length == 1) {
            return List.of(selectClass(type));
        }
        return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(method -> method.getName().equals(parts[1]))
                .map(method -> selectMethod(type, method))
                .toList();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult finished) {
        if (cancellation.isCancellationRequested()) {
            return;
        }
        if (finished.getStatus() == TestExecutionResult.Status.FAILED) {
            cancellation.cancel();
            thrown = finished.getThrowable().orElseThrow();
            // This is how JUnit ends a test that exceeds its @Timeout.
            boolean timedOut = thrown instanceof TimeoutException
                    && String.valueOf(thrown.getMessage()).contains(" timed out after ");
            String failed = test.getSource().orElse(null) instanceof MethodSource method
                    ? method.getClassName() + "#" + method.getMethodName()
                    : name;
            setResult(timedOut ? Verdict.Outcome.TIMED_OUT : Verdict.Outcome.KILLED, failed, thrown.toString());
        } else if (finished.getStatus() == TestExecutionResult.Status.SUCCESSFUL && test.isTest()) {
            setResult(Verdict.Outcome.SURVIVED, name, "passed");
        }
    }

    private void setResult(Verdict.Outcome outcome, String test, String reason) {
        result = "TEST " + outcome + "\t" + test + "\t"
                + reason.replaceFirst("^([a-z0-9]+\\.)+", "").replaceAll("\\s+", " ");
    }
}
