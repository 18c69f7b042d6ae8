package io.zab.recipes.internal.client;

import io.zab.recipes.internal.state.FailureText;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The host and the version of zab that this process reports to operators. Each is empty while it is unknown. */
public final class LocalProcess {
    public static final String VERSION = readVersion();

    private static volatile String host = "";

    static {
        // The lookup can wait for a name server for seconds.
        Thread lookup = new Thread(() -> host = FailureText.of(lookUpHost()), "host-name-lookup");
        lookup.setDaemon(true);
        lookup.start();
    }

    private LocalProcess() {}

    public static String host() {
        return host;
    }

    private static String lookUpHost() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (IOException unresolved) {
            return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
        }
    }

    /** The manifest would name the application's version if zab is merged into its jar. */
    private static String readVersion() {
        try (InputStream in = LocalProcess.class.getResourceAsStream("version.txt")) {
            String built = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            return built.startsWith("$") ? "development" : built;
        } catch (IOException unreadable) {
            return "";
        }
    }
}
