package io.zab.server.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.recipes.ServedCluster;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of the archive. */
@Tag("long")
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class ScriptsTest {
    @TempDir
    Path directory;

    private Installation zab;

    @BeforeEach
    void install() throws IOException {
        zab = new Installation(directory);
    }

    @AfterEach
    void close() {
        zab.close();
    }

    @Test
    void launcherFollowsLinksAndPassesArgumentsUnchanged() throws Exception {
        fakeJava("26-ea");
        String output = zab.sh(0, """
                mkdir links && ln -s '../zab home/bin/zab' links/a && ln -s "$PWD/links/a" b
                JAVA_HOME='a jdk' ZAB_JAVA_OPTS='-Xmx1g *' ./b put 'a  b' '' '$HOME'
                """);

        assertThat(output)
                .endsWith("[-Xmx1g][*][-jar][" + zab.home.toRealPath() + "/lib/zab-server.jar][put][a  b][][$HOME]");
    }

    @Test
    void onlyShortCommandsLimitTheCompilerAndTheLocales() throws Exception {
        fakeJava("25.0.2");

        assertThat(zab.sh(0, "JAVA_HOME='a jdk' zab status")).contains("TieredStopAtLevel", "locale.providers");
        for (String command : List.of("node", "start --json", "zookeeper serve zoo.cfg")) {
            assertThat(zab.sh(0, "JAVA_HOME='a jdk' zab " + command))
                    .doesNotContain("TieredStopAtLevel", "locale.providers");
        }
    }

    @Test
    void outputHasTheSameDigitsInEveryLocale() throws Exception {
        String arabic = "ZAB_JAVA_OPTS='-Djava.locale.providers=CLDR -Duser.language=ar -Duser.country=EG' ";

        assertThat(zab.sh(0, arabic + "zab completion")).isEqualTo(zab.sh(0, "zab completion"));
    }

    @Test
    void launcherRefusesAMissingOrOldJava() throws Exception {
        assertThat(zab.sh(1, "JAVA_HOME='a jdk' zab")).contains("needs Java 25", "has no bin/java");
        fakeJava("1.8.0_402");
        assertThat(zab.sh(1, "JAVA_HOME='a jdk' zab")).contains("is version 1.8.0_402");
        Files.writeString(directory.resolve("a jdk/release"), "JAVA_VERSION=\"24.0.2\"\n");
        assertThat(zab.sh(1, "JAVA_HOME='a jdk' zab")).contains("is version 24.0.2");
    }

    @Test
    void bashCompletesSubcommandsAndOptions() throws Exception {
        String output = zab.sh(0, """
                source 'zab home/share/bash-completion/completions/zab'
                for COMP_LINE in 'zab queue redr' 'zab members --rem'; do
                  COMP_WORDS=($COMP_LINE); COMP_CWORD=2; _complete_zab 2>/dev/null; echo "${COMPREPLY[@]}"
                done
                """);

        assertThat(output).endsWith("redrive redrive-all\n--remove\n");
    }

    @Test
    void zkServerStartsReportsAndStops() throws Exception {
        writeZooCfg("");
        Files.writeString(
                zab.home.resolve("conf/java.env"),
                "ZK_SERVER_HEAP=200\nZOO_LOG_DIR=out\nSERVER_JVMFLAGS=-XX:+PrintCommandLineFlags\n");
        try {
            assertThat(zab.sh(0, "zkServer.sh start")).endsWith("Starting zookeeper ... STARTED\n");
            assertThat(zab.sh(1, "zkServer.sh start")).contains("already running as process");
            assertThat(zab.sh(0, "until zkServer.sh status; do :; done")).endsWith("Mode: standalone\n");
            assertThat(zab.sh(0, "cat out/*.out")).contains("MaxHeapSize=" + (200 << 20));
        } finally {
            assertThat(zab.sh(0, "zkServer.sh stop")).endsWith("STOPPED\n");
        }
        assertThat(zab.sh(1, "zkServer.sh status")).contains("Error contacting service");
        assertThat(zab.sh(0, "zkServer.sh stop")).contains("no zookeeper to stop");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void releasedScriptIsNotAskedOnATerminal() throws Exception {
        try (ServedCluster cluster = new ServedCluster(1)) {
            String onTerminal = "echo n | script -qec '%s config delete k --timeout 60000 --server " + cluster.url(1)
                    + "' typescript";
            assertThat(zab.sh(0, onTerminal.formatted("\"$JAVA_HOME/bin/java\" -jar \"zab home/lib/zab-server.jar\"")))
                    .doesNotContain("[y/N]");
            assertThat(zab.sh(1, onTerminal.formatted("zab"))).contains("[y/N]", "Cancelled");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void listHasAHeadingRowOnlyOnATerminal() throws Exception {
        try (ServedCluster cluster = new ServedCluster(1)) {
            cluster.nodes()
                    .get(1)
                    .zab()
                    .config()
                    .put("shop:mode", "a\tb".getBytes(UTF_8))
                    .get();
            String list = "zab config list --timeout 60000 --server " + cluster.url(1);
            assertThat(zab.sh(0, "script -qec '" + list + "' typescript </dev/null"))
                    .containsPattern("(?m)^KEY {8}REVISION +VALUE\\R+shop:mode  \\d+ +a\\\\tb$");
            assertThat(zab.sh(0, "script -qec '" + list + " | cat' typescript </dev/null"))
                    .containsPattern("(?m)^shop:mode\t\\d+\ta\\\\tb$")
                    .doesNotContain("REVISION");
        }
    }

    @Test
    void zkServerPrintsACommandThatAShellCanRun() throws Exception {
        writeZooCfg("");
        fakeJava("25");

        assertThat(zab.sh(0, "line=$(zkServer.sh print-cmd) && JAVA_HOME='a jdk' bash -c \"$line\""))
                .contains("[-Xmx1000m]", "[zookeeper][serve]", "zab home/conf/zoo.cfg]");
    }

    @Test
    void zkServerKeepsItsLogsAcrossRestarts() throws Exception {
        writeZooCfg("audit.enable=true");
        try {
            zab.sh(0, "zkServer.sh start && zkServer.sh restart && zkServer.sh restart");
        } finally {
            zab.sh(0, "zkServer.sh stop");
        }

        assertThat(zab.sh(0, "grep -c serverStart 'zab home/logs/zookeeper_audit.log'"))
                .endsWith("3\n");
        assertThat(zab.sh(0, "cat 'zab home'/logs/zookeeper-*.log"))
                .contains("INFO")
                .doesNotContain("serverStart");
    }

    @Test
    void zkServerReadsZooCfgAsTheServerDoes() throws Exception {
        writeZooCfg("dataDir='fast' # disk\nclientPortAddress=\"127.0.0.1\" # local");
        try {
            zab.sh(0, "zkServer.sh start");
            assertThat(directory.resolve("fast/zab")).isDirectory();
            assertThat(zab.sh(0, "until zkServer.sh status; do :; done")).endsWith("Mode: standalone\n");

            Path literal = Files.createDirectory(directory.resolve("'fast' # disk"));
            Files.createFile(Files.createDirectory(literal.resolve("zab")).resolve("identity"));
            Files.move(directory.resolve("fast/zookeeper_server.pid"), literal.resolve("zookeeper_server.pid"));
        } finally {
            assertThat(zab.sh(0, "zkServer.sh stop")).endsWith("STOPPED\n");
        }
        assertThat(zab.sh(1, "zkServer.sh start")).contains("/fast]", "/'fast' # disk]");
    }

    /** An agent fails in a second JVM if the server holds its port. */
    @Test
    void zkServerStopsWithoutTheServersJavaAgents() throws Exception {
        writeZooCfg("");

        assertThat(zab.sh(0, "JAVA_TOOL_OPTIONS=-javaagent:a JDK_JAVA_OPTIONS=-javaagent:b zkServer.sh stop"))
                .contains("Stopping zookeeper");
    }

    @Test
    void singleVoterPassesTheProbesOfCharts() throws Exception {
        List<Integer> ports = FreePorts.ports(2);
        writeZooCfg("standaloneEnabled=false\nserver.1=127.0.0.1:" + ports.get(0) + ":1\nclientPort=" + ports.get(1));
        String client = "zkCli.sh -server 127.0.0.1:" + ports.get(1);
        try {
            zab.sh(0, "mkdir 'the data' && echo 1 >'the data/myid' && zkServer.sh start");

            assertThat(zab.sh(0, "until zkServer.sh status; do :; done")).endsWith("Mode: leader\n");
            assertThat(zab.sh(0, client + " ls /")).contains("[zookeeper]");
            assertThat(zab.sh(1, client + " get '/a b'")).contains("Node does not exist: /a b");
        } finally {
            zab.sh(0, "zkServer.sh stop");
        }
    }

    @Test
    void zkServerWritesTheAuditFileOfZookeepersLogbackXml() throws Exception {
        writeZooCfg("audit.enable=true");
        Files.writeString(zab.home.resolve("conf/logback.xml"), """
                <configuration>
                  <appender name="FILE" class="ch.qos.logback.core.FileAppender">
                    <file>${zookeeper.log.dir}/trail</file>
                    <encoder><pattern>[myid:%X{myid}] %m%n</pattern></encoder>
                  </appender>
                  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" level="INFO"><appender-ref ref="FILE"/></logger>
                  <root level="WARN"/>
                </configuration>
                """);
        zab.sh(0, "zkServer.sh start; zkServer.sh stop");

        assertThat(zab.home.resolve("logs/trail"))
                .content()
                .containsOnlyOnce("serverStart")
                .contains("[myid:1]")
                .doesNotContain("[myid:]");
    }

    @Test
    void zkServerPassesOptionsOn() throws Exception {
        writeZooCfg("");
        fakeJava("25");

        for (String file : List.of("", "zoo.cfg")) {
            assertThat(zab.sh(0, "JAVA_HOME='a jdk' zkServer.sh start-foreground " + file + " --import 'a b'"))
                    .contains("conf/zoo.cfg]", "[--import][a b]");
        }
    }

    @Test
    void zkServerShowsWhyAStartFailed() throws Exception {
        writeZooCfg("tickTime=soon");

        assertThat(zab.sh(1, "zkServer.sh start")).contains("FAILED TO START", "tickTime");
    }

    @Test
    void zkServerDoesNotStopAnotherProgramWithItsOldPid() throws Exception {
        writeZooCfg("");
        Installation.Run other = zab.start(Map.of(), List.of("cat"));

        zab.sh(0, "echo " + other.process().pid() + " >pid; ZOOPIDFILE=pid zkServer.sh stop");

        other.process().getOutputStream().close();
        other.expect(0);
    }

    private void writeZooCfg(String line) throws IOException {
        Files.writeString(
                zab.home.resolve("conf/zoo.cfg"),
                "dataDir = the data\r\nclientPortAddress=127.0.0.1\r\nclientPort="
                        + FreePorts.ports(1).get(0) + "\r\n" + line);
    }

    /** Installs a "java" that prints its arguments. */
    private void fakeJava(String version) throws IOException {
        Path java = Files.createDirectories(directory.resolve("a jdk/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho 'openjdk version \"" + version + "\"' >&2\nprintf '[%s]' \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }
}
