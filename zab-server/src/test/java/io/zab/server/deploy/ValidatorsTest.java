package io.zab.server.deploy;

import static io.zab.server.deploy.Documents.at;
import static io.zab.server.deploy.Documents.map;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.json.JsonReader;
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
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Gives the files of {@code deploy} and of the archive to the programs that read them. None needs a container engine. */
@Tag("long")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class ValidatorsTest {
    @TempDir
    Path directory;

    private Installation zab;

    @BeforeEach
    void install() throws Exception {
        zab = new Installation(directory);
        // A contributor's own secrets stay out of the copy.
        zab.sh(0, "tar -c -C '" + Path.of("../deploy").toAbsolutePath() + "' --exclude=./secrets . | tar -x");
    }

    @AfterEach
    void close() {
        zab.close();
    }

    @Test
    void shellcheckAcceptsEveryScript() throws Exception {
        Installation.require("shellcheck");

        assertThat(zab.sh(0, "grep -rlZE '^#(!| shellcheck)' . | xargs -0 -t shellcheck"))
                .contains("create-secrets.sh", "bin/zab", "zkServer.sh", "zkCli.sh", "completions/zab");
    }

    @Test
    void zshLoadsTheCompletion() throws Exception {
        Installation.require("zsh");

        assertThat(zab.sh(
                        0, "zsh -fc 'source \"zab home/share/bash-completion/completions/zab\" && print $_comps[zab]'"))
                .contains("_complete_zab")
                .doesNotContain("not found");
    }

    @Test
    void systemdAcceptsTheUnitWithoutAWarning() throws Exception {
        Installation.require("systemd-analyze");

        // An unknown key or a bad value is only a warning.
        assertThat(zab.sh(0, """
                ln -s 'zab home' zab
                sed "s|/opt/zab|$PWD/zab|" zab/share/systemd/zab.service >zab.service
                systemd-analyze verify ./zab.service
                """)).doesNotContain("zab.service");
    }

    @Test
    void composeAcceptsItsFileAndCreatesNoClusterUnasked() throws Exception {
        Installation.require("docker-compose");
        String config = "DOCKER_HOST=unix://$PWD/no-engine docker-compose --profile service config --format json";

        assertThat(zab.sh(1, config)).contains("SECRETS_GID");
        Object usual = JsonReader.parseObject(zab.sh(0, "SECRETS_GID=7 " + config));
        Object first = JsonReader.parseObject(zab.sh(0, "SECRETS_GID=7 JOIN_ONLY=false " + config));

        assertThat(map(usual, "services")).hasSize(4);
        for (int id : Servers.IDS) {
            String joinOnly = "services/zab-" + id + "/environment/ZAB_JOIN_ONLY";
            assertThat(at(usual, joinOnly)).isEqualTo("true");
            assertThat(at(first, joinOnly)).isEqualTo("false");
        }
    }

    @Test
    void apiServerAcceptsEveryManifestAtTheRestrictedLevel() throws Exception {
        Installation.require("etcd", "kube-apiserver", "kubectl", "openssl");
        String kubectl = startApiServer();

        zab.sh(0, kubectl + "create namespace billing");
        // No controller runs, and pods need this account.
        zab.sh(0, kubectl + "create serviceaccount default");
        // The level is enforced only on pods. For a workload, the API server warns.
        zab.sh(
                0,
                kubectl
                        + "label namespace default billing pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted");

        String apply = kubectl + "apply --dry-run=server --validate=strict --warnings-as-errors -R -f kubernetes";
        Path sample = Path.of("../samples/plain/kubernetes.yaml").toAbsolutePath();
        assertThat(zab.sh(0, apply + " -f '" + sample + "'"))
                .contains("statefulset.apps/zab ", "statefulset.apps/billing ", "statefulset.apps/reports ");
    }

    /** Starts an API server and its etcd on loopback, and returns the start of a kubectl command for it. */
    private String startApiServer() throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.ports(3);
        zab.sh(0, "openssl genrsa -out accounts.key 2048 && openssl rand -hex 32 >token && touch kubeconfig");
        String token = Files.readString(directory.resolve("token")).strip();
        Files.writeString(directory.resolve("tokens.csv"), token + ",test,1,system:masters\n");
        start("""
                etcd --data-dir=etcd --unsafe-no-fsync --listen-peer-urls=http://127.0.0.1:%d
                --listen-client-urls=http://127.0.0.1:%d --advertise-client-urls=http://127.0.0.1:%<d
                """.formatted(ports.get(0), ports.get(1)));
        Installation.Run server = start("""
                kube-apiserver --etcd-servers=http://127.0.0.1:%d --secure-port=%d --bind-address=127.0.0.1
                --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=certs --token-auth-file=tokens.csv
                --service-account-issuer=test --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key
                """.formatted(ports.get(1), ports.get(2)));
        String kubectl = "kubectl --kubeconfig=kubeconfig --cache-dir=cache --certificate-authority=certs/apiserver.crt"
                + " --server=https://127.0.0.1:" + ports.get(2) + " --token=" + token + " ";
        zab.sh(
                0,
                "until %s get namespace default || ! kill -0 %d; do sleep 1; done"
                        .formatted(kubectl, server.process().pid()));
        assertThat(server.process().isAlive()).as(server::output).isTrue();
        return kubectl;
    }

    private Installation.Run start(String command) throws IOException {
        return zab.start(Map.of(), List.of(command.split("\\s+")));
    }
}
