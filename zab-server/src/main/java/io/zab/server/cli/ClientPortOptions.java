package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Values;
import io.zab.http.internal.access.ApiSecurity;
import io.zab.http.internal.port.Addresses;
import io.zab.server.node.ClientService;
import io.zab.server.program.Command;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The options of the port for services without a node. {@link SettingSources} reads the fields. */
final class ClientPortOptions {
    @CommandLine.Option(
            names = "--client-port",
            paramLabel = "[HOST:]PORT",
            description =
                    "Serve the recipes to services that set zab.servers. The host defaults to 127.0.0.1. Default: closed")
    @Nullable
    String address;

    @CommandLine.Option(
            names = "--client-tokens",
            paramLabel = "FILE",
            description =
                    "The clients' tokens, in lines such as: TOKEN client ns=billing. Reloaded when it changes. Default: --http-tokens")
    @Nullable
    Path tokens;

    @CommandLine.Option(
            names = "--client-cert",
            paramLabel = "FILE",
            description =
                    "The client port's certificate chain (PEM), which must name the host in zab.servers. Reloaded when it changes. Default: --http-cert")
    @Nullable
    Path certificate;

    @CommandLine.Option(names = "--client-key", paramLabel = "FILE", description = "The private key of --client-cert.")
    @Nullable
    Path key;

    @CommandLine.Option(
            names = "--client-plaintext",
            description = "Serve clients without TLS. Their tokens and data cross the network unencrypted.")
    boolean plaintext;

    /** Loads the files, or reports a usage error of {@code command}. Returns null if the port stays closed. */
    static @Nullable ClientService load(Command command, Values values) {
        boolean plaintext = values.flag(Key.CLIENT_PLAINTEXT, false);
        boolean ownKeys = values.has(Key.CLIENT_CERT) || values.has(Key.CLIENT_KEY);
        if (!values.has(Key.CLIENT_ADDRESS)) {
            if (plaintext || ownKeys || values.has(Key.CLIENT_TOKENS)) {
                throw command.misused(
                        "--client-port is missing. Give the clients a port, or remove their other settings");
            }
            return null;
        }
        Path tokens = values.path(Key.CLIENT_TOKENS)
                .or(() -> values.path(Key.HTTP_TOKENS))
                .orElse(null);
        Path chain = values.path(ownKeys ? Key.CLIENT_CERT : Key.HTTP_CERT).orElse(null);
        Path key = values.path(ownKeys ? Key.CLIENT_KEY : Key.HTTP_KEY).orElse(null);
        values.requireValid();
        if (tokens == null) {
            throw command.misused(
                    "--client-tokens is missing. Name a file with lines such as: TOKEN client ns=billing");
        }
        if (plaintext ? ownKeys : chain == null || key == null) {
            throw command.misused(
                    "The client port needs either --client-cert and --client-key for TLS, or --client-plaintext");
        }
        try {
            InetSocketAddress address = Addresses.listen(
                    "--client-port", values.text(Key.CLIENT_ADDRESS).orElseThrow(), true);
            return new ClientService(
                    address, new ApiSecurity(plaintext ? null : chain, key, tokens, "--client-tokens"));
        } catch (IOException | IllegalArgumentException e) {
            throw command.misused("Cannot set up the client port: " + e.getMessage());
        }
    }
}
