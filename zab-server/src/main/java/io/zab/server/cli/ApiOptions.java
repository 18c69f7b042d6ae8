package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Values;
import io.zab.server.access.ApiSecurity;
import io.zab.server.program.Command;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The options that secure a node's HTTP API. */
final class ApiOptions {
    @CommandLine.Option(
            names = "--http-cert",
            paramLabel = "FILE",
            description = "Serve HTTPS with this certificate chain (PEM), which must name the host that clients use."
                    + " Reloaded when it changes.")
    private @Nullable Path certificate;

    @CommandLine.Option(names = "--http-key", paramLabel = "FILE", description = "The private key of --http-cert.")
    private @Nullable Path key;

    @CommandLine.Option(
            names = "--http-tokens",
            paramLabel = "FILE",
            description = "Require a bearer token for all but the health routes. Each line of the file has a token and"
                    + " its rights: read, write, admin. Reloaded when it changes.")
    private @Nullable Path tokens;

    @CommandLine.Option(
            names = "--allow-plaintext-tokens",
            description = "Accept --http-tokens without HTTPS beyond loopback, where a proxy or a service mesh"
                    + " encrypts the traffic.")
    private boolean allowPlaintextTokens;

    @CommandLine.Option(
            names = "--allow-anonymous",
            description = "Without --http-tokens, let everyone who reaches the port read and change all data, not only"
                    + " this machine. For a service mesh or a trial in a container.")
    private boolean allowAnonymous;

    /** Replaces the options with the merged settings, which include them. */
    void read(Values values) {
        certificate = values.path(Key.HTTP_CERT).orElse(null);
        key = values.path(Key.HTTP_KEY).orElse(null);
        tokens = values.path(Key.HTTP_TOKENS).orElse(null);
        allowPlaintextTokens = values.flag(Key.HTTP_ALLOW_PLAINTEXT_TOKENS, false);
        allowAnonymous = values.flag(Key.HTTP_ALLOW_ANONYMOUS, false);
    }

    boolean allowsAnonymous() {
        return allowAnonymous;
    }

    boolean isHttps() {
        return certificate != null || key != null;
    }

    /** Loads the files, or reports a usage error of {@code command}. */
    ApiSecurity load(Command command, InetSocketAddress address) {
        if ((certificate == null) != (key == null)) {
            throw command.misused((key == null ? "--http-key" : "--http-cert")
                    + " is missing; give --http-cert and --http-key together");
        }
        if (tokens == null && allowPlaintextTokens) {
            throw command.misused("--allow-plaintext-tokens needs --http-tokens. Without it, the API needs no token");
        }
        if (tokens != null && allowAnonymous) {
            throw command.misused("--allow-anonymous cannot be combined with --http-tokens. Remove one of the two");
        }
        if (tokens != null && !isHttps() && !isLoopback(address) && !allowPlaintextTokens) {
            throw command.misused("Tokens would cross the network unencrypted, because --http is "
                    + address.getHostString() + ". Add --http-cert and --http-key, or --allow-plaintext-tokens if a"
                    + " proxy or a service mesh encrypts the traffic");
        }
        try {
            return allowAnonymous ? ApiSecurity.anonymous(certificate, key) : new ApiSecurity(certificate, key, tokens);
        } catch (IOException e) {
            throw command.misused("Cannot secure the HTTP API: " + e.getMessage());
        }
    }

    private static boolean isLoopback(InetSocketAddress address) {
        return address.getAddress().isLoopbackAddress();
    }
}
