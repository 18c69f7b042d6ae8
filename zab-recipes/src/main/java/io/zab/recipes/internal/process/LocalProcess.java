package io.zab.recipes.internal.process;

import io.zab.concurrent.ThreadLimit;
import io.zab.concurrent.Waiting;
import io.zab.recipes.internal.format.FailureText;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The host and the version of zab that this process reports to operators. Each is empty while it is unknown. */
public final class LocalProcess {
    public static final String VERSION = readVersion();

    private static volatile String host = "";

    /** The lookup can wait for a name server for seconds. */
    private static final Thread LOOKUP =
            Thread.ofPlatform().daemon().name("host-name-lookup").unstarted(() -> host = FailureText.of(lookUpHost()));

    static {
        var _ = ThreadLimit.tryStart(LOOKUP::start); // An error here would make the class unusable for good.
    }

    private LocalProcess() {}

    public static String host() {
        return host;
    }

    /** Returns the host, a space and the version. It waits up to a second for the host. */
    public static String describe() {
        Waiting.forEnd(LOOKUP, System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
        return host + " " + VERSION;
    }

    private static String lookUpHost() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (IOException _) {
            return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
        }
    }

    /** The manifest would name the application's version if zab is merged into its jar. */
    private static String readVersion() {
        try (InputStream in = LocalProcess.class.getResourceAsStream("version.txt")) {
            String built = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            return built.startsWith("$") ? "development" : built;
        } catch (IOException _) {
            return "";
        }
    }
}
