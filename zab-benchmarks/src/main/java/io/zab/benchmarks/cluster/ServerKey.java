package io.zab.benchmarks.cluster;

import io.zab.benchmarks.load.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The self-signed key with which the client ports of a cluster serve TLS. */
public final class ServerKey {
    private static final String FILE = "keys.p12";
    private static final String PASSWORD = "benchmark";

    private ServerKey() {}

    /** Creates a key for these IP addresses in a directory, and returns the certificate that clients must trust. */
    public static Path create(Path directory, List<String> addresses) throws Exception {
        String flags = "-genkeypair -keystore " + FILE + " -alias key -keyalg EC -groupname secp256r1 -dname CN=server"
                + " -ext san=ip:" + String.join(",ip:", addresses) + " -storepass " + PASSWORD;
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        keytool.command().addAll(List.of(flags.split(" ", -1)));
        Waits.get(keytool.directory(directory.toFile()).start().onExit());
        return Files.write(
                directory.resolve("server.der"),
                keys(directory).getCertificate("key").getEncoded());
    }

    /** Returns a server's context, or null if the directory has no key. */
    public static @Nullable SSLContext load(Path directory) throws Exception {
        if (!Files.exists(directory.resolve(FILE))) {
            return null;
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys(directory), PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        return tls;
    }

    private static KeyStore keys(Path directory) throws Exception {
        return KeyStore.getInstance(directory.resolve(FILE).toFile(), PASSWORD.toCharArray());
    }
}
