package io.zab.testkit.internal.scenario;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * A scenario file. Each part has comments and commands, a line of four dashes, and the recorded output up to a blank
 * line.
 *
 * <pre>
 *   # what this scenario tests
 *   cluster 3
 *   elect 1
 *   ----
 *   1 leading epoch 1   2 following 1   3 following 1   committed 1:4
 * </pre>
 */
public final class Scenario {
    /** One part: the lines before the dashes, and the output expected after them. */
    private record Part(List<String> commands, List<String> expected) {}

    private final List<Part> parts = new ArrayList<>();

    private Set<Enum<?>> marks = Collections.emptySet();

    /** Parses a scenario. */
    public Scenario(String text) {
        List<String> commands = new ArrayList<>();
        List<String> expected = null;
        for (String line : text.lines().toList()) {
            if (line.equals("----")) {
                expected = new ArrayList<>();
            } else if (expected == null) {
                commands.add(line);
            } else if (line.isBlank()) {
                parts.add(new Part(commands, expected));
                commands = new ArrayList<>();
                expected = null;
            } else {
                expected.add(line);
            }
        }
        if (expected != null) {
            parts.add(new Part(commands, expected));
        } else if (commands.stream().anyMatch(line -> !line.isBlank() && !line.startsWith("#"))) {
            throw new IllegalArgumentException(
                    "The last commands are not followed by a line of four dashes: " + commands);
        }
    }

    /**
     * Runs the scenario on a new cluster and returns its text with the actual output in place of the expected output.
     */
    public String play() {
        ScenarioRunner runner = new ScenarioRunner();
        marks = runner.marks();
        StringBuilder text = new StringBuilder();
        try {
            for (Part part : parts) {
                for (String line : part.commands) {
                    text.append(line).append('\n');
                    if (!line.isBlank() && !line.startsWith("#")) {
                        runner.command(line.strip());
                    }
                }
                text.append("----\n");
                runner.takeObserved().forEach(line -> text.append(line).append('\n'));
                text.append('\n');
            }
        } catch (RuntimeException e) {
            runner.takeObserved().forEach(line -> text.append(line).append('\n'));
            e.addSuppressed(new IllegalStateException("The scenario so far:\n" + text));
            throw e;
        }
        return text.toString().stripTrailing() + "\n";
    }

    /** Returns the coverage marks hit by the last {@link #play}. */
    public Set<Enum<?>> marks() {
        return Collections.unmodifiableSet(marks);
    }
}
