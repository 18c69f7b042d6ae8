package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/** A private key and its self-signed certificate in PEM format, made by the JDK's keytool. */
public record TestIdentity(String key, String certificate) {
    private static final String PASSWORD = "password";

    /** Creates an identity for a node of the cluster "billing". */
    public static TestIdentity create(Path directory, int id, int days) throws Exception {
        return create(directory, String.valueOf(id), days);
    }

    /** Creates an identity with the name {@code zab://billing/<id>}. */
    static TestIdentity create(Path directory, String id, int days) throws Exception {
        Path store = Files.createTempDirectory(directory, "keytool").resolve("store.p12");
        Path log = store.resolveSibling("log");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        "node",
                        "-dname",
                        "CN=node " + id + " for " + days + " days",
                        "-ext",
                        "san=ip:127.0.0.1,uri:zab://billing/" + id,
                        "-startdate",
                        "-1H",
                        "-validity",
                        String.valueOf(days),
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(keytool.waitFor(2, TimeUnit.MINUTES))
                    .as("keytool has ended")
                    .isTrue();
        } finally {
            keytool.destroyForcibly();
        }
        assertThat(keytool.exitValue()).as(Files.readString(log)).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        return new TestIdentity(
                pem("PRIVATE KEY", keys.getKey("node", PASSWORD.toCharArray()).getEncoded()),
                pem("CERTIFICATE", keys.getCertificate("node").getEncoded()));
    }

    private static String pem(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
