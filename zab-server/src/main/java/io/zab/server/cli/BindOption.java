package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.server.program.Command;
import io.zab.server.program.Terminal;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The option that makes a node listen for its peers at another address than the one that they connect to. */
final class BindOption {
    /** Groups: an IPv6 address in brackets, or another host, and the port. */
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]\\s]+)]|([^:\\[\\]\\s]*))(?::(\\d{1,5}))?");

    private static final int PORT_MAX = 65_535;

    private BindOption() {}

    /** Adds the host and the port, as far as they are given, or reports a usage error of {@code command}. */
    static void split(String bind, Map<Key, String> flags, Command command) {
        String text = bind.strip();
        Matcher address = ADDRESS.matcher(text.matches("\\d+") ? ":" + text : text);
        if (!address.matches()) {
            throw invalid(command, text);
        }
        String host = address.group(1) != null ? address.group(1) : address.group(2);
        if (!host.isEmpty()) {
            flags.put(Key.BIND_HOST, host);
        }
        if (address.group(3) != null) {
            int port = Integer.parseInt(address.group(3));
            if (port < 1 || port > PORT_MAX) {
                throw invalid(command, text);
            }
            flags.put(Key.BIND_PORT, address.group(3));
        }
    }

    private static RuntimeException invalid(Command command, String text) {
        return command.misused("--bind is \"" + Terminal.escape(text)
                + "\"; use a host, a port from 1 to 65535, or host:port. Put an IPv6 address in brackets, as in [::]");
    }
}
