package io.zab.testkit.mutants;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports whether the exhaustive search kills each protocol mutant, and after how many states and choices. Storage
 * mutants are skipped because the search does not run the storage code. Run it with {@code zab-testkit/mutants/count.sh
 * --exhaustive}.
 */
final class ExhaustMutants {
    private static final int MINUTES_MAX = 5;
    private static final Pattern PROTOCOL = Pattern.compile("zab-core/src/main/java/io/zab/(protocol|message)/.*");
    private static final Pattern BROKEN =
            Pattern.compile("violated after (\\d+) choices from (\\w+) .*, at state (\\d+)");
    private static final Pattern VIOLATION = Pattern.compile("\\w+ \\(([^)]+)\\): .*");
    private static final Pattern GRAPH = Pattern.compile("of \\d:.*: .*");

    private ExhaustMutants() {}

    /** Arguments: the project root, the library class path, then options for {@code Exhaust} and mutant names. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path work = Files.createTempDirectory("zab-mutants");
        try {
            run(Path.of(args[0]), args[1], List.of(args).subList(2, args.length), work, System.out);
        } finally {
            MutatedTree.delete(work);
        }
    }

    private static void run(Path root, String libraries, List<String> args, Path work, PrintStream out)
            throws IOException, InterruptedException {
        List<String> bounds = args.stream().filter(arg -> arg.startsWith("-")).toList();
        MutatedTree tree = new MutatedTree(root, libraries, work, out);
        out.println("| mutant | rule | killed from | at state | choices | by |\n|---|---|---|---|---|---|");
        for (Mutant mutant : Mutant.all(root.resolve("zab-testkit/mutants"))) {
            boolean asked = args.stream().allMatch(arg -> arg.startsWith("-")) || args.contains(mutant.name());
            if (asked
                    && mutant.replacements().stream()
                            .allMatch(one -> PROTOCOL.matcher(one.file()).matches())) {
                out.printf("| `%s` | %s | %s |%n", mutant.name(), mutant.rule(), find(tree.with(mutant), root, bounds));
                out.flush();
            }
        }
    }

    private static String find(String classes, Path root, List<String> bounds)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("-cp", classes, "io.zab.testkit.Exhaust", "--first"));
        arguments.addAll(bounds);
        String[] seen = {"", "no | - | - | -"};
        new Jvm(root, arguments)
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
                        MINUTES_MAX,
                        TimeUnit.MINUTES);
        return seen[1];
    }
}
