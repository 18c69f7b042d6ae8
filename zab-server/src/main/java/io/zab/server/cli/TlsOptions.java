package io.zab.server.cli;

import io.zab.server.program.Command;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The options that secure the links between nodes. */
final class TlsOptions {
    @CommandLine.Option(
            names = "--shared-key",
            paramLabel = "FILE",
            description = "Secure the links between nodes with TLS, using a file from keygen that all nodes share.")
    private @Nullable Path sharedKey;

    @CommandLine.Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Secure the links with this node's own certificate chain (PEM) instead."
                    + " The certificate must have the URI name zab://NAME/ID.")
    private @Nullable Path certificate;

    @CommandLine.Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of --tls-cert.")
    private @Nullable Path key;

    @CommandLine.Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "The certificates of the authorities that issue the nodes' certificates.")
    private @Nullable Path authorities;

    @CommandLine.Option(
            names = "--allow-plaintext",
            description = "Also accept plaintext links, while a running cluster migrates to TLS."
                    + " The cluster is not protected until every node runs without this option.")
    private boolean allowPlaintext;

    /** Returns the transport that the options describe, or reports a usage error of {@code command}. */
    NettyTransport transport(Command command, NettyTransport.Builder builder) {
        Tls tls = tls(command);
        if (tls != null) {
            return builder.tls(tls).allowPlaintext(allowPlaintext).build();
        }
        if (allowPlaintext) {
            throw command.misused(
                    "--allow-plaintext needs --shared-key or --tls-cert. Without them, all links are plaintext");
        }
        return builder.build();
    }

    private @Nullable Tls tls(Command command) {
        if (certificate == null && key == null && authorities == null) {
            return sharedKey == null ? null : Tls.sharedKey(required(command, "--shared-key", sharedKey));
        }
        if (sharedKey != null) {
            throw command.misused("--shared-key cannot be combined with --tls-cert, --tls-key or --tls-ca;"
                    + " use a shared key or certificates");
        }
        return Tls.pem(
                required(command, "--tls-cert", certificate),
                required(command, "--tls-key", key),
                required(command, "--tls-ca", authorities));
    }

    private static Path required(Command command, String option, @Nullable Path file) {
        if (file == null) {
            throw command.misused(option + " is missing; give --tls-cert, --tls-key and --tls-ca together");
        }
        if (file.toString().isEmpty()) {
            throw command.misused(option + " is empty; specify a file");
        }
        return file;
    }
}
