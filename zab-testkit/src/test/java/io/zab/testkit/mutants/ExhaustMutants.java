package io.zab.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports whether the exhaustive search kills each protocol mutant, and after how many states and choices. Storage
 * mutants are skipped because the search does not run the storage code. Run it with {@code zab-testkit/mutants/count.sh
 * --exhaustive}.
 */
final class ExhaustMutants {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Pattern PROTOCOL = Pattern.compile("zab-core/src/main/java/io/zab/(protocol|message)/.*");
    private static final Pattern BROKEN =
            Pattern.compile("violated after (\\d+) choices from (\\w+) .*, at state (\\d+)");
    private static final Pattern VIOLATION = Pattern.compile("\\w+ \\(([^)]+)\\): .*");
    private static final Pattern GRAPH = Pattern.compile("of \\d:.*: .*");

    private ExhaustMutants() {}

    /** Arguments: the project root, then options for {@code Exhaust} and mutant names. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path root = Path.of(args[0]);
        try (MutatedTree tree = new MutatedTree(root)) {
            run(root, tree, List.of(args).subList(1, args.length), System.out);
        }
    }

    private static void run(Path root, MutatedTree tree, List<String> args, PrintStream out)
            throws IOException, InterruptedException {
        List<String> bounds = args.stream().filter(arg -> arg.startsWith("-")).toList();
        out.println("| mutant | rule | killed from | at state | choices | by |\n|---|---|---|---|---|---|");
        for (Mutant mutant : Mutant.all(root.resolve("zab-testkit/mutants"))) {
            boolean asked = args.stream().allMatch(arg -> arg.startsWith("-")) || args.contains(mutant.name());
            if (asked
                    && mutant.replacements().stream()
                            .allMatch(one -> PROTOCOL.matcher(one.file()).matches())) {
                tree.apply(mutant);
                String classes = tree.classes() + File.pathSeparator + tree.unchanged(root.resolve("zab-testkit"));
                out.printf("| `%s` | %s | %s |%n", mutant.name(), mutant.rule(), find(classes, root, bounds));
                out.flush();
            }
        }
    }

    private static String find(String classes, Path root, List<String> bounds)
            throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("-Xmx3g", "-cp", classes, "io.zab.testkit.internal.cli.Exhaust", "--first"));
        arguments.addAll(bounds);
        String[] seen = {"", "no | - | - | -"};
        Jvm.End end = new Jvm(root, arguments)
                .run(
                        line -> {
                            Matcher violation = VIOLATION.matcher(line);
                            Matcher broken = BROKEN.matcher(line);
                            if (violation.matches()) {
                                seen[0] = line.contains("InvariantBrokenException") ? "own check" : violation.group(1);
                            } else if (broken.matches()) {
                                seen[1] = broken.group(2) + " | " + broken.group(3) + " | " + broken.group(1) + " | "
                                        + seen[0];
                                return false;
                            } else if (GRAPH.matcher(line).matches()) {
                                seen[1] = "link graphs | - | - | " + line;
                                return false;
                            }
                            return true;
                        },
                        LIMIT);
        return end == Jvm.End.TIMED_OUT ? "timed out | - | - | -" : seen[1];
    }
}
