package io.zab.spring;

import static io.zab.spring.Contexts.standalone;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.ClusterAdmin;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.micrometer.BackupMetrics;
import io.zab.recipes.Coordination;
import io.zab.spring.internal.actuate.BackupEndpoint;
import io.zab.spring.internal.actuate.ConsoleEndpoint;
import io.zab.spring.internal.actuate.MembersEndpoint;
import io.zab.spring.internal.actuate.ReplicasEndpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** Calls the endpoints as beans. {@code ConsumerProjectTest} calls them over HTTP, where access levels apply. */
@Tag("integration")
class EndpointsTest {
    private static final String EXPOSE_ALL = "management.endpoints.web.exposure.include=*";
    private static final String ALLOW_BACKUPS = "management.endpoint.zabbackup.access=UNRESTRICTED";

    @TempDir
    Path directory;

    @WebEndpoint(id = "zab")
    static class OwnEndpoint {}

    @Test
    void endpointsNeedExposureAndBackupsAlsoNeedAccess() {
        standalone(directory)
                .withPropertyValues(ALLOW_BACKUPS)
                .run(context -> assertThat(context)
                        .doesNotHaveBean(MembersEndpoint.class)
                        .doesNotHaveBean(BackupEndpoint.class));
        standalone(directory)
                .withPropertyValues(EXPOSE_ALL)
                .run(context ->
                        assertThat(context).hasSingleBean(MembersEndpoint.class).doesNotHaveBean(BackupEndpoint.class));
    }

    @Test
    void applicationKeepsItsOwnEndpointWithTheSameId() {
        standalone(directory)
                .withPropertyValues(EXPOSE_ALL)
                .withBean(OwnEndpoint.class)
                .run(context -> assertThat(context).doesNotHaveBean(MembersEndpoint.class));
    }

    @Test
    void membersIncludeTheClusterIdAndTheAddresses() {
        String peers = Contexts.peers(1);
        Contexts.node(1, peers, directory)
                .withPropertyValues(EXPOSE_ALL, "zab.startup-timeout=1m")
                .run(context -> assertThat(
                                context.getBean(MembersEndpoint.class).members())
                        .containsEntry(
                                "clusterId", context.getBean(ClusterAdmin.class).clusterId())
                        .containsEntry("voters", List.of(1))
                        .containsEntry("addresses", Map.of("1", peers.substring("1=".length()))));
    }

    @Test
    void defaultAccessOfAllEndpointsAllowsNoVoterChange() {
        for (String grant : List.of("access.default=UNRESTRICTED", "enabled-by-default=true")) {
            standalone(directory)
                    .withPropertyValues(EXPOSE_ALL, "management.endpoints." + grant)
                    .run(context -> assertError(
                            context.getBean(MembersEndpoint.class)
                                    .changeVoters(SecurityContext.NONE, List.of("2"), null, null, null),
                            403,
                            "management.endpoint.zab.access=unrestricted"));
        }
    }

    @Test
    void snapshotActionReturnsItsPosition() {
        standalone(directory)
                .withPropertyValues(EXPOSE_ALL, MembersEndpoint.ACCESS + "=UNRESTRICTED")
                .run(context -> assertThat(context.getBean(MembersEndpoint.class)
                                .perform(SecurityContext.NONE, "snapshot", null, null)
                                .getBody())
                        .containsOnlyKeys("zxid"));
    }

    @Test
    void replicasAreComparedAndARepairNeedsItsOwnAccess() {
        var runner = standalone(directory)
                .withPropertyValues(EXPOSE_ALL, "management.endpoints.access.default=UNRESTRICTED");
        runner.run(context -> assertError(
                context.getBean(ReplicasEndpoint.class).compare(SecurityContext.NONE, 1, 2, null, null),
                403,
                ReplicasEndpoint.ACCESS));
        runner.withPropertyValues(ReplicasEndpoint.ACCESS + "=UNRESTRICTED").run(context -> {
            ReplicasEndpoint endpoint = context.getBean(ReplicasEndpoint.class);
            assertThat(endpoint.compare(SecurityContext.NONE, null, null, null, null)
                            .getBody())
                    .containsEntry("differences", 0);
            assertError(endpoint.compare(SecurityContext.NONE, 1, null, null, null), 400, "two node ids");
            assertError(endpoint.compare(SecurityContext.NONE, 1, 2, null, null), 409, "node 2 does not reply");
        });
    }

    @Test
    void rejectedVoterChangeGivesItsReason() {
        Contexts.singleNode(directory)
                .withPropertyValues("zab.dynamic-membership=false")
                .withPropertyValues("management.endpoint.zab.access=UNRESTRICTED")
                .withPropertyValues(EXPOSE_ALL, "zab.startup-timeout=1m")
                .run(context -> {
                    MembersEndpoint endpoint = context.getBean(MembersEndpoint.class);
                    List<String> two = List.of("2");

                    assertError(
                            endpoint.changeVoters(SecurityContext.NONE, null, null, null, null), 400, "names no voter");
                    assertError(
                            endpoint.changeVoters(SecurityContext.NONE, List.of("two"), null, null, null),
                            400,
                            "add is [two]");
                    assertError(
                            endpoint.changeVoters(SecurityContext.NONE, two, two, null, null),
                            400,
                            "both added and removed");
                    assertError(
                            endpoint.changeVoters(SecurityContext.NONE, two, null, null, Duration.ZERO),
                            400,
                            "timeout is PT0S");
                    assertError(
                            endpoint.changeVoters(SecurityContext.NONE, two, null, null, null),
                            409,
                            "without zab.dynamic-membership=false");
                });
    }

    @Test
    void mistypedIdIsReportedByARemovalAndATransfer() {
        Contexts.singleNode(directory)
                .withPropertyValues(EXPOSE_ALL, MembersEndpoint.ACCESS + "=UNRESTRICTED", "zab.startup-timeout=1m")
                .run(context -> {
                    MembersEndpoint endpoint = context.getBean(MembersEndpoint.class);
                    assertThat(endpoint.changeVoters(SecurityContext.NONE, null, List.of("7"), null, null)
                                    .getBody())
                            .containsEntry("notVoters", List.of(7));
                    assertThat(endpoint.perform(SecurityContext.NONE, "finish-upgrade", null, null)
                                    .getStatus())
                            .isEqualTo(200);
                    assertThat(endpoint.perform(SecurityContext.NONE, "leader", 7, null)
                                    .getBody()
                                    .get("error"))
                            .asString()
                            .contains("7");
                    assertThat(endpoint.perform(SecurityContext.NONE, "leader", 1, null)
                                    .getBody())
                            .containsEntry("leader", 1);
                });
    }

    @Test
    void eachBackupIsANewFileInTheConfiguredDirectory() {
        Path backups = directory.resolve("backups");
        var runner = standalone(directory.resolve("data")).withPropertyValues(EXPOSE_ALL, ALLOW_BACKUPS);

        runner.run(context -> assertError(
                context.getBean(BackupEndpoint.class).backup(SecurityContext.NONE, null),
                409,
                BackupEndpoint.DIRECTORY));
        runner.withPropertyValues(BackupEndpoint.DIRECTORY + "=" + backups).run(context -> {
            for (int i = 0; i < 2; i++) {
                Map<String, Object> body = context.getBean(BackupEndpoint.class)
                        .backup(SecurityContext.NONE, null)
                        .getBody();
                Path file = Path.of((String) body.get("file"));

                assertThat(file).hasParentRaw(backups);
                assertThat(Backups.verify(file)).hasToString((String) body.get("zxid"));
            }
        });
        assertThat(backups.toFile().list()).hasSize(2);
    }

    @Test
    void backupDirEnablesTheScheduleAndIsTheEndpointsDefault() {
        Path backups = directory.resolve("backups");
        var runner = standalone(directory.resolve("data"))
                .withPropertyValues(EXPOSE_ALL, ALLOW_BACKUPS, "zab.backup.interval=6h", "zab.backup.keep=3");

        runner.withPropertyValues("zab.backup.dir=" + backups).run(context -> {
            assertThat(context.getBeanProvider(BackupMetrics.class)).hasSize(1);
            assertThat(context.getBean(Zab.class).backupAge().toHours()).isZero();
            Zab wrapped = Zab.of(context.getBean(ZabNode.class), context.getBean(Coordination.class));
            assertThat(wrapped.backupAge().toHours()).isZero();
            Object file = context.getBean(BackupEndpoint.class)
                    .backup(SecurityContext.NONE, null)
                    .getBody()
                    .get("file");
            assertThat(Path.of((String) file)).hasParentRaw(backups);
        });
        runner.withPropertyValues("zab.backup.dir=")
                .run(context ->
                        assertThat(context.getBeanProvider(BackupMetrics.class)).isEmpty());
    }

    @Test
    void consoleNeedsItsOwnAccessAndSecretAndHidesValues() {
        String secret = "0123456789abcdef";
        var runner = standalone(directory).withPropertyValues(EXPOSE_ALL, ConsoleEndpoint.PREFIX + ".secret=" + secret);
        runner.withPropertyValues(ConsoleEndpoint.PREFIX + ".access=UNRESTRICTED")
                .run(context -> {
                    ConsoleEndpoint console = context.getBean(ConsoleEndpoint.class);
                    assertError(addSetting(console, null), 403, "missing or wrong");
                    assertThat(addSetting(console, secret).getStatus()).isEqualTo(200);
                    assertError(addSetting(console, secret), 412, "revision");
                    assertThat(settings(console)).contains("shop/mode").doesNotContain("fast");
                    assertError(console.list("typo", null, null, null, null, null), 404, "Use jobs");
                    Long listed = (Long) console.list("dead", "mails", null, null, null, null)
                            .getBody()
                            .get("seen");
                    assertThat(console.perform(
                                            SecurityContext.NONE,
                                            "redrive-all",
                                            secret,
                                            "mails",
                                            listed,
                                            null,
                                            null,
                                            "SMTP")
                                    .getBody())
                            .containsEntry("count", 0L);
                    Long seen = (Long) console.preview("purge", "settings", null, "shop/")
                            .getBody()
                            .get("seen");
                    assertError(
                            console.purge(SecurityContext.NONE, "purge", "settings", null, null, "shop/", seen),
                            403,
                            "missing or wrong");
                    assertThat(console.purge(SecurityContext.NONE, "purge", "settings", secret, null, "shop/", seen)
                                    .getBody())
                            .containsEntry("count", 1L);
                    assertThat(addSetting(console, secret).getStatus()).isEqualTo(200);
                });
        runner.withPropertyValues(
                        "management.endpoints.access.default=UNRESTRICTED",
                        ConsoleEndpoint.PREFIX + ".show-values=true")
                .run(context -> {
                    ConsoleEndpoint console = context.getBean(ConsoleEndpoint.class);
                    assertError(addSetting(console, secret), 403, "access=unrestricted");
                    assertThat(settings(console)).contains("fast");
                });
    }

    @Test
    void consoleWithoutAQuorumSaysSo() {
        String secret = "0123456789abcdef";
        String outage = "No quorum: 1 of 3 nodes is reachable, and 2 are needed. ";
        Contexts.node(1, Contexts.peers(3), directory)
                .withPropertyValues(
                        EXPOSE_ALL,
                        "zab.propose-timeout=200ms",
                        ConsoleEndpoint.PREFIX + ".access=UNRESTRICTED",
                        ConsoleEndpoint.PREFIX + ".secret=" + secret)
                .run(context -> {
                    ConsoleEndpoint console = context.getBean(ConsoleEndpoint.class);
                    assertError(console.list("jobs", null, null, null, null, null), 409, outage);
                    assertError(addSetting(console, secret), 409, outage);
                    assertError(console.preview("purge", "settings", null, "shop/"), 409, outage);
                    assertError(
                            console.purge(SecurityContext.NONE, "purge", "settings", secret, null, "shop/", 1L),
                            409,
                            outage);
                    assertError(console.list("typo", null, null, null, null, null), 404, "Use jobs");
                });
    }

    private static WebEndpointResponse<Map<String, Object>> addSetting(ConsoleEndpoint console, String secret) {
        return console.perform(SecurityContext.NONE, "set", secret, "shop/mode", 0L, null, "fast", null);
    }

    private static String settings(ConsoleEndpoint console) {
        return console.list("settings", null, null, null, null, null).getBody().toString();
    }

    private static void assertError(WebEndpointResponse<Map<String, Object>> response, int status, String reason) {
        assertThat((String) response.getBody().get("error")).contains(reason);
        assertThat(response.getStatus()).isEqualTo(status);
    }
}
