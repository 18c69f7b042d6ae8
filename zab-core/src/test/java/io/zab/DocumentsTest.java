package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the documentation matches the code. After a rename, a failure lists the pages to update. */
class DocumentsTest {
    private static final Path ROOT = Path.of("..");
    private static final Path PROTOCOL = ROOT.resolve("docs/internals/protocol.md");
    private static final Path RULES = ROOT.resolve("docs/internals/rules.md");
    private static final Path TROUBLESHOOTING = ROOT.resolve("docs/operate/troubleshoot.md");
    private static final Path DECISIONS = ROOT.resolve("docs/internals/decisions");
    private static final String PACKAGE_INFO = "package-info.java";

    /** Pages that are kept beside the files they describe. */
    private static final List<Path> CATALOGUES = List.of(
            ROOT.resolve("zab-benchmarks/README.md"),
            ROOT.resolve("zab-testkit/marks.md"),
            ROOT.resolve("zab-testkit/mutants/README.md"),
            ROOT.resolve("zab-testkit/src/test/resources/scenarios/known-bugs/README.md"));

    private static final Pattern CODE_BLOCK = Pattern.compile("```.*?```", Pattern.DOTALL);
    private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");
    private static final Pattern JAVADOC_CODE = Pattern.compile("\\{@code ([^}]+)}");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"\n]+)\"");
    private static final Pattern MEMBER = Pattern.compile("(?<![.\\w])([A-Z]\\w+)\\.([a-z]\\w+)\\b(?!\\.)");
    private static final Pattern JAVA_FILE = Pattern.compile("[\\w/]+/\\w+\\.java");
    private static final Pattern TYPE =
            Pattern.compile("(?<![-\\w])[A-Z][a-z]+[A-Z]\\w+\\b(?!\\.java)|^[A-Z][a-z]+(?=$|[.#][a-zA-Z])");
    private static final Pattern COMMENT_OR_STRING =
            Pattern.compile("\"(?:\\\\.|[^\"\\\\\\n])*+\"|//.*|/\\*(?s:.*?)\\*/");

    /** A rule such as B9, or a sub-rule such as B9.3. */
    private static final String RULE_ID = "[ABCDEGLMORST][1-9]\\d?(?:\\.\\d+)?";

    private static final Pattern RULE = Pattern.compile("\\b" + RULE_ID + "\\b");
    private static final Pattern RULE_CITED =
            Pattern.compile("\\b[Rr]ules? (" + RULE_ID + "(?:(?:, | and | to )" + RULE_ID + ")*)");

    /** A table row, a list item or a heading that defines a rule. */
    private static final Pattern RULE_DEFINED = Pattern.compile("(?m)^(?:[|-] \\*\\*|### )(" + RULE_ID + ")[*:]");

    private static final Pattern BUG = Pattern.compile("ZOOKEEPER-\\d+(?:, -\\d+)*|(?:etcd|logcabin) #\\d+");

    /** Capitalised words in code spans that name something other than a type of this project or one that it uses. */
    private static final Set<String> NOT_TYPES = Set.of(
            "JvmRecord",
            "JvmStatic",
            "UseSerialGC",
            "AlwaysPreTouch",
            "ArchiveClassesAtExit",
            "DumpLoadedClassList",
            "SharedArchiveFile",
            "TieredStopAtLevel",
            "AllIsAnswered",
            "AllIsApplied",
            "NoPeerIsLockedOut",
            "QueuesAreEmpty",
            "LeaderExists");

    /** Source text by simple type name. */
    private static final Map<String, String> SOURCES = sources("src");

    @Test
    void everyMethodAndTypeThatAPageOrAPackageCommentNamesExists() {
        // A word in a comment or a message does not show that a type of that name exists.
        Set<String> identifiers = SOURCES.values().stream()
                .flatMap(source -> Arrays.stream(
                        COMMENT_OR_STRING.matcher(source).replaceAll(" ").split("\\W+")))
                .collect(Collectors.toSet());
        Set<String> missing = new TreeSet<>();
        for (Path page : Stream.concat(pages().stream(), packageComments()).toList()) {
            for (String code : codeIn(page)) {
                for (Matcher member = MEMBER.matcher(code); member.find(); ) {
                    String source = SOURCES.get(member.group(1));
                    if (source != null
                            && !hasWord(source, member.group(2))
                            && !member.group(2).equals("java")) {
                        missing.add(page + ": " + member.group());
                    }
                }
                for (Matcher type = TYPE.matcher(code); type.find(); ) {
                    if (!identifiers.contains(type.group()) && !NOT_TYPES.contains(type.group())) {
                        missing.add(page + ": " + type.group());
                    }
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyFileThatAPageNamesExists() {
        Set<String> missing = new TreeSet<>();
        for (Path page : pages()) {
            for (String code : codeIn(page)) {
                if (JAVA_FILE.matcher(code).matches()
                        && Stream.of("", "src/main/java/io/zab/")
                                .noneMatch(folder ->
                                        Files.exists(ROOT.resolve("zab-core").resolve(folder + code)))) {
                    missing.add(page + ": " + code);
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyRuleAndKnownBugThatACommentCitesIsDocumented() {
        String page = read(RULES);
        Set<String> defined = definedRules();
        Set<String> missing = new TreeSet<>();
        sources("src/main").forEach((name, source) -> {
            String text = source.replaceAll("\\s+(//|\\*) ", " ");
            for (Matcher cited = RULE_CITED.matcher(text); cited.find(); ) {
                for (Matcher rule = RULE.matcher(cited.group(1)); rule.find(); ) {
                    if (!defined.contains(rule.group())) {
                        missing.add(name + ": rule " + rule.group());
                    }
                }
            }
            for (Matcher bug = BUG.matcher(text); bug.find(); ) {
                for (String number : bug.group().split(", ")) {
                    if (!page.contains(number)) {
                        missing.add(name + ": " + number);
                    }
                }
            }
        });
        assertThat(missing).isEmpty();
    }

    @Test
    void everyRuleThatTheSpecificationCitesIsDefined() {
        List<Path> citing = pages().stream()
                .filter(page -> page.equals(PROTOCOL) || page.equals(RULES) || page.startsWith(DECISIONS))
                .toList();
        Set<String> defined = definedRules();

        assertThat(citing)
                .allSatisfy(
                        page -> assertThat(RULE.matcher(read(page)).results().map(MatchResult::group))
                                .as("rules cited in %s", page)
                                .isSubsetOf(defined));
    }

    @Test
    void protocolPageListsEveryMessageAndReason() {
        List<String> messages = Arrays.stream(Message.class.getDeclaredClasses())
                .filter(Class::isRecord)
                .map(Class::getSimpleName)
                .toList();
        List<String> reasons = Arrays.stream(Reason.values()).map(Reason::name).toList();

        assertThat(messages)
                .isNotEmpty()
                .allSatisfy(message -> assertThat(read(PROTOCOL)).contains("\n| `" + message + "` |"));
        assertThat(reasons).allSatisfy(reason -> assertThat(read(PROTOCOL)).contains("`" + reason + "`"));
    }

    @Test
    void everyMessageThatTheTroubleshootingPageQuotesIsInTheCode() {
        // A long message is a concatenation of literals.
        String code = String.join("\n", sources("src/main").values()).replaceAll("\"\\s+\\+ \"", "");
        List<String> quotes = QUOTED.matcher(read(TROUBLESHOOTING))
                .results()
                .map(quote -> quote.group(1))
                .toList();

        assertThat(quotes).isNotEmpty().allMatch(code::contains);
    }

    private static Set<String> definedRules() {
        return RULE_DEFINED
                .matcher(read(RULES))
                .results()
                .map(rule -> rule.group(1))
                .collect(Collectors.toSet());
    }

    private static List<Path> pages() {
        try (Stream<Path> pages = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(pages, CATALOGUES.stream())
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** They map the classes of their packages, and the compiler checks no name in a code tag. */
    private static Stream<Path> packageComments() {
        return javaFiles("src/main").stream().filter(file -> file.endsWith(PACKAGE_INFO));
    }

    private static List<String> codeIn(Path page) {
        return (page.endsWith(PACKAGE_INFO) ? JAVADOC_CODE : CODE)
                .matcher(CODE_BLOCK.matcher(read(page)).replaceAll(""))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static boolean hasWord(String text, String word) {
        return Pattern.compile("\\b" + word + "\\b").matcher(text).find();
    }

    private static Map<String, String> sources(String folder) {
        Map<String, String> sources = new TreeMap<>();
        for (Path file : javaFiles(folder)) {
            String name = file.getFileName().toString().replace(".java", "");
            sources.merge(name, read(file), (one, other) -> one + "\n" + other);
        }
        return sources;
    }

    private static List<Path> javaFiles(String folder) {
        List<Path> found = new ArrayList<>();
        for (String module : List.of(
                "zab-core",
                "zab-transport-netty",
                "zab-testkit",
                "zab-recipes",
                "zab-micrometer",
                "zab-embedded",
                "zab-zookeeper",
                "zab-sqlite",
                "zab-spring-boot-starter",
                "zab-http-core",
                "zab-server",
                "zab-examples",
                "zab-benchmarks",
                "samples/replicated-state",
                "samples/stores",
                "samples/sqlite")) {
            if (!Files.isDirectory(ROOT.resolve(module).resolve(folder))) {
                continue;
            }
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return found;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
