package io.zab.testkit.internal.scenario;

import io.zab.testkit.mutants.MutatedClasses;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A bug from another implementation, read from a file in {@code scenarios/known-bugs}. The file is a scenario, refers
 * to one, or explains why the bug cannot occur. The README in that folder describes the header.
 */
record KnownBug(
        String name,
        String text,
        TreeMap<String, String> failsWith,
        @Nullable String coveredBy,
        @Nullable String impossible,
        List<String> heldBy) {
    static final Path SCENARIOS = Path.of("src/test/resources/scenarios");
    private static final Pattern FAILS = Pattern.compile("# Fails with ([a-z0-9-]+): (.+)");
    private static final Pattern COVERED = Pattern.compile("# Covered by (\\S+)");
    private static final Pattern IMPOSSIBLE = Pattern.compile("# Cannot happen here: (.+)");
    private static final Pattern HELD = Pattern.compile("# Held by (.+)");
    private static final Pattern RULE = Pattern.compile("\\w+ \\(([^)]+)\\): [\\s\\S]*");

    static List<KnownBug> all() throws IOException {
        List<KnownBug> all = new ArrayList<>();
        try (var files = Files.list(SCENARIOS.resolve("known-bugs"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".txt"))
                    .sorted()
                    .toList()) {
                all.add(parse(file.getFileName().toString().replaceAll("\\.txt$", ""), Files.readString(file)));
            }
        }
        return all;
    }

    private static KnownBug parse(String name, String text) {
        TreeMap<String, String> failsWith = new TreeMap<>();
        List<String> heldBy = new ArrayList<>();
        String coveredBy = null;
        String impossible = null;
        for (String line : text.lines().takeWhile(line -> line.startsWith("#")).toList()) {
            Matcher fails = FAILS.matcher(line);
            Matcher covered = COVERED.matcher(line);
            Matcher cannot = IMPOSSIBLE.matcher(line);
            Matcher held = HELD.matcher(line);
            if (fails.matches()) {
                failsWith.put(fails.group(1), fails.group(2));
            } else if (covered.matches()) {
                coveredBy = covered.group(1);
            } else if (cannot.matches()) {
                impossible = cannot.group(1);
            } else if (held.matches()) {
                heldBy.addAll(List.of(held.group(1).split(", ")));
            }
        }
        return new KnownBug(name, text, failsWith, coveredBy, impossible, heldBy);
    }

    /** Returns whether this file contains the commands itself. */
    boolean hasCommands() {
        return impossible == null && coveredBy == null;
    }

    /** Returns the scenario text, from this file or the one it refers to. */
    String scenarioText() throws IOException {
        return coveredBy == null ? text : Files.readString(SCENARIOS.resolve(coveredBy));
    }

    /**
     * Runs the scenario with the mutant and returns what detected it: a rule, "expected", "own check", "different
     * output", or "nothing".
     */
    String detectorOf(String mutant, Path root, Path work) throws Exception {
        try (MutatedClasses classes = MutatedClasses.with(root, mutant, work)) {
            Class<?> scenario = classes.get(Scenario.class.getName());
            Object played = scenario.getMethod("play")
                    .invoke(scenario.getConstructor(String.class).newInstance(scenarioText()));
            return played.equals(scenarioText()) ? "nothing" : "different output";
        } catch (InvocationTargetException e) {
            return classify(e.getCause());
        }
    }

    private static String classify(Throwable broken) {
        String message = String.valueOf(broken.getMessage());
        Matcher rule = RULE.matcher(message);
        if (message.startsWith("expected: ")) {
            return "expected";
        } else if (message.contains("InvariantBrokenException")
                || broken.getClass().getSimpleName().equals("InvariantBrokenException")
                || broken instanceof IllegalStateException) {
            return "own check";
        } else if (broken instanceof IllegalArgumentException) {
            return "different output"; // A peer that the scenario needs is down.
        }
        return rule.matches() ? rule.group(1) : broken.toString();
    }
}
