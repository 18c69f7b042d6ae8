package io.zab.server.cli;

import io.zab.server.program.Command;
import io.zab.server.program.Terminal;
import io.zab.transport.netty.NettyTransport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The option that makes a node listen for its peers at another address than the one that they connect to. */
final class BindOption {
    /** Groups: an IPv6 address in brackets, or another host, and the port. */
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]\\s]+)]|([^:\\[\\]\\s]*))(?::(\\d{1,5}))?");

    private static final int PORT_MAX = 65_535;

    @CommandLine.Option(
            names = "--bind",
            paramLabel = "HOST[:PORT]",
            description =
                    "Listen for peers at this address, such as 0.0.0.0. Default: this node's entry among the voters")
    private @Nullable String bind;

    /** Applies the option, or reports a usage error of {@code command}. */
    NettyTransport.Builder applyTo(NettyTransport.Builder builder, Command command) {
        if (bind == null) {
            return builder;
        }
        String text = bind.strip();
        Matcher address = ADDRESS.matcher(text.matches("\\d+") ? ":" + text : text);
        if (text.isEmpty() || !address.matches()) {
            throw invalid(command, text);
        }
        String host = address.group(1) != null ? address.group(1) : address.group(2);
        if (!host.isEmpty()) {
            builder.bindHost(host);
        }
        if (address.group(3) != null) {
            int port = Integer.parseInt(address.group(3));
            if (port < 1 || port > PORT_MAX) {
                throw invalid(command, text);
            }
            builder.bindPort(port);
        }
        return builder;
    }

    private static RuntimeException invalid(Command command, String text) {
        return command.misused("--bind is \"" + Terminal.escape(text)
                + "\"; use a host, a port from 1 to 65535, or host:port. Put an IPv6 address in brackets, as in [::]");
    }
}
