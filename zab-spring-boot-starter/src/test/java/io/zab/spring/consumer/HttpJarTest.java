package io.zab.spring.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the installed files of zab-http, whose jar exists only after packaging. */
@Tag("long")
class HttpJarTest {
    private static final String INTERNAL = "io/zab/http/internal/";

    private static ConsumerProject project;
    private static Map<String, String> files;

    @BeforeAll
    static void install(@TempDir Path shared) throws Exception {
        project = ConsumerProject.withLibraries(shared);
        files = filesOf(project.installed("zab-http", ".jar"));
    }

    @AfterAll
    static void unlink() throws IOException {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @Test
    void installedJarStaysIntactWhenALaterBuildOverwritesTheBuiltOne() throws IOException {
        Path installed = project.installed("zab-http", ".jar");
        long size = Files.size(installed);

        // The jar plugin writes into the existing file, before the libraries are bundled again.
        Files.write(project.built("zab-http"), new byte[0], StandardOpenOption.TRUNCATE_EXISTING);

        assertThat(installed).hasSize(size);
    }

    @Test
    void everyClassAndResourceIsInTheInternalPackage() {
        assertThat(files.keySet())
                .noneMatch(name -> name.endsWith(".java"))
                .filteredOn(name -> !name.startsWith(INTERNAL))
                .allMatch(name -> name.matches("META-INF/(MANIFEST.MF|NOTICE|THIRD-PARTY.txt|([\\w-]+-)?LICENSE"
                        + "|services/io\\.zab\\..*|maven/.*/pom\\.(xml|properties))"));
    }

    /** A new release of a library may read further variables, whose names the build must then change too. */
    @Test
    void onlyKnownClassesReadTheEnvironment() {
        assertThat(files.keySet())
                .filteredOn(name -> name.endsWith(".class") && files.get(name).contains("getenv"))
                .map(name -> name.substring(name.lastIndexOf('/') + 1))
                .containsExactlyInAnyOrder(
                        "PrometheusPropertiesLoader.class", "ProcessorUtils.class", "CustomRequestLog.class");
    }

    @Test
    void everyServiceFileNamesClassesOfTheJar() {
        assertThat(files.keySet())
                .filteredOn(name -> name.startsWith("META-INF/services/"))
                .isNotEmpty()
                .flatMap(name -> files.get(name).lines().toList())
                .allMatch(provider -> files.containsKey(provider.replace('.', '/') + ".class"));
    }

    @Test
    void thirdPartyListAndVersionFilesNameExactlyTheBundledLibraries() throws IOException {
        // A repository stores a jar in GROUP/ARTIFACT/VERSION. zab's own modules are class folders or zab-*.jar.
        String classPath = Files.readString(Path.of("../zab-http-core/target/runtime-classpath.txt"));
        List<Path> bundled = Stream.of(classPath.strip().split(File.pathSeparator))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches("(?!zab-).*\\.jar"))
                .filter(HttpJarTest::isBundled)
                .toList();
        List<String> listed = matches("\\[(.+?)]", files.get("META-INF/THIRD-PARTY.txt"));

        assertThat(bundled).allMatch(jar -> listed.stream().anyMatch(group -> isOf(group, jar)), "listed");
        assertThat(listed).isNotEmpty().allSatisfy(group -> {
            List<String> versions = files.keySet().stream()
                    .filter(name -> name.startsWith("META-INF/maven/" + group + "/") && name.endsWith(".properties"))
                    .flatMap(name -> matches("(?m)^version=(.*)", files.get(name)).stream())
                    .toList();
            assertThat(bundled)
                    .filteredOn(jar -> isOf(group, jar))
                    .as(group)
                    .isNotEmpty()
                    .allMatch(jar ->
                            versions.contains(jar.getParent().getFileName().toString()));
        });
        for (Path jar : bundled) {
            String notice = filesOf(jar).getOrDefault("META-INF/NOTICE", "");
            assertThat(files.get("META-INF/NOTICE")).as("the notice of %s", jar).contains(notice);
        }
    }

    @Test
    void thirdPartyListRefersToEveryLicenceInTheJar() throws IOException {
        assertThat(matches("see (\\S+)", files.get("META-INF/THIRD-PARTY.txt")))
                .containsExactlyInAnyOrderElementsOf(files.keySet().stream()
                        .filter(name -> name.contains("LICENSE"))
                        .toList());
        assertThat(files.get("META-INF/LICENSE")).isEqualTo(Files.readString(Path.of("../LICENSE")));
        assertThat(files.get("META-INF/HdrHistogram-LICENSE")).contains("Gil Tene");
    }

    @Test
    void sourcesJarHasThePortsSourcesAtThePathsOfItsClasses() throws IOException {
        assertThat(filesOf(project.installed("zab-http", "-sources.jar")).keySet())
                .filteredOn(name -> name.startsWith(INTERNAL) && name.matches(".*/\\w+\\.java"))
                .isNotEmpty()
                .allMatch(name -> files.containsKey(name.replace(".java", ".class")));
    }

    @Test
    void publishedPomNamesOnlyZabEmbedded() throws IOException {
        assertThat(namedIn("zab-http")).containsExactly("zab-http", "zab-embedded");
    }

    @Test
    void librariesBelowThePortDependOnNothingOfIt() throws IOException {
        assertThat(namedIn("zab-core")).containsExactlyInAnyOrder("zab-core", "slf4j-api", "jspecify");
        for (String library : List.of("zab-transport-netty", "zab-recipes", "zab-embedded")) {
            assertThat(namedIn(library))
                    .as(library)
                    .allMatch(name -> name.matches("zab-(core|transport-netty|recipes|embedded)"
                            + "|netty-.*|\\*|protobuf-java|cron-utils|slf4j-api|jspecify"));
        }
    }

    /** Compares the files' own names, because their folders have changed. */
    private static boolean isBundled(Path jar) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            List<String> names = zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.matches(".*/[A-Za-z.]+\\.(class|js)"))
                    .map(name -> name.substring(name.lastIndexOf('/')))
                    .toList();
            long found = names.stream()
                    .filter(name -> files.keySet().stream().anyMatch(file -> file.endsWith(name)))
                    .count();
            return found > names.size() / 2;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isOf(String group, Path jar) {
        return jar.getParent().getParent().getParent().endsWith(group.replace('.', '/'));
    }

    private static List<String> namedIn(String library) throws IOException {
        return matches("<artifactId>(.*)</", Files.readString(project.installed(library, ".pom")));
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static Map<String, String> filesOf(Path jar) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry :
                    zip.stream().filter(each -> !each.isDirectory()).toList()) {
                contents.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        return contents;
    }
}
