package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.recipes.Coordination;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import io.zab.transport.netty.NettyTransport;
import io.zab.zookeeper.ZkServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts applications on class paths that have the baseline's jars and current ones, as a build without "clean" leaves them. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class MixedReleasesTest {
    private static final String VERSION = "99.0.0";
    private static final List<String> MODULES =
            List.of("core", "recipes", "embedded", "transport-netty", "zookeeper", "sqlite", "http-core");
    private static final String MODULES_APART = """
            core,            standalone
            core,            builder
            recipes,         standalone
            recipes,         client
            recipes,         builder
            embedded,        standalone
            transport-netty, builder
            zookeeper,       zookeeper
            sqlite,          sqlite
            http-core,       port
            """;

    private static final Map<String, Path> OLD = new TreeMap<>();
    private static final Map<String, Path> CURRENT = new TreeMap<>();
    private static String oldVersion;

    @TempDir
    private static Path jars;

    @BeforeAll
    static void packTheCurrentModules() throws Exception {
        Properties baseline = new Properties();
        try (var in = Files.newInputStream(Path.of("../compatibility/baseline.properties"))) {
            baseline.load(in);
        }
        oldVersion = baseline.getProperty("version");
        Path example = BaselineRelease.exampleJar();
        for (String module : MODULES) {
            OLD.put(module, example.resolveSibling("zab-" + module + ".jar"));
            CURRENT.put(module, pack("zab-" + module + "-" + VERSION, module, Map.of("zab-" + module, VERSION)));
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = MODULES_APART)
    void oneOldJarFailsTheStart(String module, String program) {
        assertRefused(program, join(List.of(OLD.get(module)), CURRENT.values(), OLD.values()));
    }

    @ParameterizedTest
    @CsvSource(textBlock = MODULES_APART)
    void oneCurrentJarFailsTheStart(String module, String program) {
        assertRefused(program, join(List.of(CURRENT.get(module)), OLD.values(), CURRENT.values()));
    }

    @Test
    void oldCoreFailsTheStartOfAClient() {
        assertRefused("client", join(List.of(OLD.get("core")), CURRENT.values()));
    }

    @Test
    void oldCoreInPlaceOfTheCurrentOneFailsTheStart() {
        Map<String, Path> modules = new TreeMap<>(CURRENT);
        modules.put("core", OLD.get("core"));

        assertThatThrownBy(() -> run("standalone", join(modules.values())))
                .hasMessageContainingAll(OLD.get("core").toString(), "zab-embedded-" + VERSION, "mvn clean");
    }

    @Test
    void shadowedOldJarsDoNoHarm() throws Exception {
        for (String program : List.of("standalone", "builder", "zookeeper", "sqlite")) {
            assertThat(run(program, join(CURRENT.values(), OLD.values()))).isEqualTo("started");
        }
    }

    @Test
    void oldJarsThatTheApplicationDoesNotUseDoNoHarm() throws Exception {
        var unused = List.of(OLD.get("sqlite"), OLD.get("zookeeper"), OLD.get("http-core"));

        assertThat(run("standalone", join(unused, CURRENT.values()))).isEqualTo("started");
    }

    @Test
    void coreWithoutAClearVersionProvesNothing() throws Exception {
        List<Path> cores = List.of(
                classesOf("core"),
                pack("shaded", "core", Map.of()),
                pack("application", "core", Map.of("zab-shop", "1.0")),
                pack("with-a-relocated-copy", "core", Map.of("zab-core", "0.1.0", "zab-recipes", VERSION)));
        for (Path core : cores) {
            assertThat(run("builder", join(List.of(core), CURRENT.values()))).isEqualTo("started");
        }
    }

    @Test
    void callerOfAnotherCopyOfZabMayHaveAnotherRelease() throws Exception {
        try (URLClassLoader host = loader(join(OLD.values()));
                URLClassLoader plugin = loader(join(CURRENT.values()))) {
            Runnable inner =
                    () -> assertThat(application(plugin).apply("builder")).isEqualTo("started");

            assertThat(application(host).apply(inner)).isEqualTo("started");
        }
    }

    private static void assertRefused(String program, List<Path> classPath) {
        assertThatThrownBy(() -> run(program, classPath))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(oldVersion, VERSION, "mvn clean");
    }

    private static String run(String program, List<Path> classPath) throws IOException {
        try (URLClassLoader loader = loader(classPath)) {
            return application(loader).apply(program);
        }
    }

    @SuppressWarnings("unchecked")
    private static Function<Object, String> application(ClassLoader loader) {
        try {
            return (Function<Object, String>) loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** Adds the libraries and the tests' classes, but no further copy of these modules. */
    private static URLClassLoader loader(List<Path> modules) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : modules) {
            urls.add(jar.toUri().toURL());
        }
        for (String entry : ProcessUpgrade.CURRENT.split(File.pathSeparator, -1)) {
            if (MODULES.stream().noneMatch(module -> entry.contains("/zab-" + module + "/"))) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @SafeVarargs
    private static List<Path> join(Iterable<Path>... parts) {
        List<Path> all = new ArrayList<>();
        for (Iterable<Path> part : parts) {
            part.forEach(all::add);
        }
        return all;
    }

    private static Path classesOf(String module) {
        return Path.of("../zab-" + module + "/target/classes").toAbsolutePath().normalize();
    }

    /** Writes a jar with a module's classes, and the version of each given artifact. */
    private static Path pack(String name, String module, Map<String, String> versions) throws IOException {
        Path jar = jars.resolve(name + ".jar");
        Path classes = classesOf(module);
        try (var out = new ZipOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.walk(classes)) {
            out.setLevel(0);
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
                Files.copy(file, out);
            }
            for (var artifact : versions.entrySet()) {
                out.putNextEntry(new ZipEntry("META-INF/maven/org.example/" + artifact.getKey() + "/pom.properties"));
                out.write(("version=" + artifact.getValue()).getBytes(UTF_8));
            }
        }
        return jar;
    }

    /** Takes the name of a way to use zab, or code to run while a node starts. */
    public static final class Application implements Function<Object, String> {
        @Override
        public String apply(Object program) {
            switch (program instanceof String name ? name : "host") {
                case "host" -> Zab.inMemory(_ -> ((Runnable) program).run()).close();
                case "standalone" -> Zab.inMemory().close();
                case "client" -> start("zab.servers=" + freeAddress(), "zab.token=0123456789abcdef");
                case "port" ->
                    start(
                            "zab.servers=" + freeAddress(),
                            "zab.token=0123456789abcdef",
                            "zab.http.address=" + freeAddress());
                case "builder" -> {
                    try (NettyTransport transport = NettyTransport.plaintext()) {
                        ZabNode.builder()
                                .transport(transport)
                                .mount(Coordination.create().mount());
                    }
                }
                case "zookeeper" ->
                    ZabNode.builder()
                            .mount(ZkServer.builder()
                                    .bind("127.0.0.1", 0)
                                    .build()
                                    .mount());
                case "sqlite" -> ZabNode.builder().mount(Mount.of(1, "tables", 1, Codec.strings(), new Tables()));
                default -> throw new IllegalArgumentException("Unknown program: " + program);
            }
            return "started";
        }

        private static void start(String... settings) {
            Properties properties = new Properties();
            properties.setProperty("zab.tls.enabled", "false");
            properties.setProperty("zab.startup-timeout", "0s");
            Stream.of(settings)
                    .map(each -> each.split("=", 2))
                    .forEach(pair -> properties.setProperty(pair[0], pair[1]));
            Zab.start(properties).close();
        }

        private static String freeAddress() {
            try {
                return "127.0.0.1:" + FreePorts.find(1).getFirst();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final class Tables extends SqliteStateMachine<String, String> {
        Tables() {
            super(Scripts.of("CREATE TABLE notes (text TEXT)"));
        }

        @Override
        protected String apply(String command, Connection database, Transaction transaction) {
            return command;
        }
    }
}
