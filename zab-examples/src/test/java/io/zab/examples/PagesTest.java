package io.zab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the Java examples in the manual and the Javadoc's snippets come from compiled sources, and that links resolve. */
class PagesTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

    private static final Pattern JAVA = Pattern.compile("```(?:java|kotlin)\n(.*?)```", Pattern.DOTALL);

    /** A snippet ends with its paragraph, so its code has no blank line. */
    private static final Pattern SNIPPET = Pattern.compile("(?s)\\{@snippet :\n(.*?) +\\* }\n +\\*/?\n");

    private static final Pattern CODE_BLOCK = Pattern.compile("```.*?```", Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    @Test
    void everyJavaExampleIsAnExcerptOfACompiledSource() {
        assertCompiled(pages(), JAVA, UnaryOperator.identity());
    }

    @Test
    void everyJavadocSnippetIsAnExcerptOfACompiledSource() throws IOException {
        try (Stream<Path> modules = Files.list(ROOT)) {
            List<Path> mainSources = modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .flatMap(folder -> files(folder, ".java"))
                    .toList();
            assertCompiled(mainSources, SNIPPET, snippet -> snippet.replaceAll("(?m)^ +\\* ?", ""));
        }
    }

    /** @param toCode turns the first group of {@code examples} into source code */
    private static void assertCompiled(List<Path> documents, Pattern examples, UnaryOperator<String> toCode) {
        List<String> sources = Stream.of(
                        "samples", "zab-server/src", "zab-examples/src", "zab-spring-boot-starter/src/test")
                .flatMap(folder -> Stream.of(".java", ".kt").flatMap(ending -> files(ROOT.resolve(folder), ending)))
                .map(PagesTest::read)
                .toList();
        List<String> shown = new ArrayList<>();
        for (Path document : documents) {
            for (Matcher example = examples.matcher(read(document)); example.find(); ) {
                String code = toCode.apply(example.group(1));
                shown.add(code);
                // The source may indent the excerpt, as class members or as the body of a method.
                List<String> forms = Stream.of(0, 4, 8, 12)
                        .map(indent -> code.replaceAll("(?m)^(?=.)", " ".repeat(indent)))
                        .toList();
                assertThat(sources.stream().anyMatch(source -> forms.stream().anyMatch(source::contains)))
                        .as("a source must contain this example from %s:%n%s", document, code)
                        .isTrue();
            }
        }
        assertThat(shown).isNotEmpty();
    }

    @Test
    void everyLinkAndAnchorResolves() {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            String text = CODE_BLOCK.matcher(read(page)).replaceAll("");
            for (Matcher link = LINK.matcher(text); link.find(); ) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!Files.exists(target)
                        || link.group(2) != null && !anchors(target).contains(link.group(2))) {
                    broken.add(ROOT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** Returns the anchors that GitHub derives from the headings. */
    private static List<String> anchors(Path page) {
        String text = CODE_BLOCK.matcher(read(page)).replaceAll("");
        return HEADING.matcher(text)
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<Path> pages() {
        return Stream.concat(
                        Stream.of(
                                        "README.md",
                                        "CHANGELOG.md",
                                        "CONTRIBUTING.md",
                                        "SECURITY.md",
                                        "zab-benchmarks/README.md",
                                        "zab-examples/README.md")
                                .map(ROOT::resolve),
                        files(ROOT.resolve("docs"), ".md"))
                .toList();
    }

    private static Stream<Path> files(Path folder, String ending) {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().endsWith(ending)).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
