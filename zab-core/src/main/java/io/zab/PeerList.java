package io.zab;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses a peer list such as {@code 1=host:port,2=[::1]:7400} and collects all errors in it. */
final class PeerList {
    private static final String FORM =
            "Write each peer as id=host:port, with IPv6 addresses in brackets: 1=10.0.0.1:7400,2=[fd00::2]:7400";

    private final SortedMap<PeerId, PeerAddress> addresses = new TreeMap<>();
    private final Map<String, PeerId> peersByAddress = new HashMap<>();
    private final List<String> problems;

    private PeerList(List<String> problems) {
        this.problems = problems;
    }

    /** Returns the valid entries, and adds a sentence to {@code problems} for each error. */
    static SortedMap<PeerId, PeerAddress> parse(String text, List<String> problems) {
        PeerList list = new PeerList(problems);
        if (text.isBlank()) {
            problems.add("peers(\"" + text + "\") is empty. " + FORM);
            return list.addresses;
        }
        for (String entry : text.split(",", -1)) {
            list.add(entry.strip());
        }
        return list.addresses;
    }

    private void add(String entry) {
        int equals = entry.indexOf('=');
        if (equals < 0) {
            problem(entry, entry.isEmpty() ? "is empty: remove the extra comma" : "has no \"=\". " + FORM);
            return;
        }
        PeerId id = id(entry, entry.substring(0, equals).strip());
        String endpoint = entry.substring(equals + 1).strip();
        int colon = colonBeforePort(entry, endpoint);
        if (colon < 0) {
            return;
        }
        String host = host(entry, endpoint.substring(0, colon));
        int port = port(entry, endpoint.substring(colon + 1));
        if (id == null || host == null || port < 0) {
            return;
        }
        PeerAddress address = new PeerAddress(id, host, port);
        PeerAddress sameId = addresses.putIfAbsent(id, address);
        if (sameId != null) {
            problem(
                    entry,
                    "has id " + id + ", which is already used by \"" + sameId + "\". Give each peer a unique id");
            return;
        }
        PeerId sameAddress = peersByAddress.putIfAbsent(address.hostAndPort(), id);
        if (sameAddress != null) {
            problem(entry, "has the same address as peer " + sameAddress + ". Give each peer a unique address");
        }
    }

    private @Nullable PeerId id(String entry, String text) {
        try {
            int value = Integer.parseInt(text);
            if (value >= 1 && value <= PeerId.MAX) {
                return PeerId.of(value);
            }
            problem(entry, "has id " + value + "; ids range from 1 to " + PeerId.MAX);
        } catch (NumberFormatException e) {
            problem(entry, "has id \"" + text + "\", which is not a number; ids range from 1 to " + PeerId.MAX);
        }
        return null;
    }

    /** Returns the index of the colon that separates host and port, or -1 after reporting an error. */
    private int colonBeforePort(String entry, String endpoint) {
        if (endpoint.startsWith("[")) {
            int end = endpoint.indexOf(']');
            if (end < 0 || end + 1 >= endpoint.length() || endpoint.charAt(end + 1) != ':') {
                problem(entry, "has no port after the brackets. " + FORM);
                return -1;
            }
            return end + 1;
        }
        int colon = endpoint.lastIndexOf(':');
        if (colon < 0) {
            problem(entry, "has no port. " + FORM);
        } else if (endpoint.indexOf(':') != colon) {
            problem(
                    entry,
                    "has more than one colon: put an IPv6 address in brackets, [" + endpoint.substring(0, colon) + "]"
                            + endpoint.substring(colon));
            return -1;
        }
        return colon;
    }

    private @Nullable String host(String entry, String text) {
        boolean bracketed = text.startsWith("[");
        String host = bracketed ? text.substring(1, text.length() - 1) : text;
        if (host.isBlank()) {
            problem(entry, "has no host. " + FORM);
            return null;
        }
        boolean bad = host.chars().anyMatch(c -> c <= ' ' || "[]/@\"".indexOf(c) >= 0);
        if (bad || bracketed && host.indexOf(':') < 0) {
            problem(entry, "has host \"" + text + "\", which is not a valid host name or IP address. " + FORM);
            return null;
        }
        return host;
    }

    private int port(String entry, String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 1 && port <= 65_535) {
                return port;
            }
            problem(entry, "has port " + port + "; ports range from 1 to 65535");
        } catch (NumberFormatException e) {
            problem(entry, "has port \"" + text + "\", which is not a number; ports range from 1 to 65535");
        }
        return -1;
    }

    private void problem(String entry, String what) {
        problems.add("peers(...): \"" + entry + "\" " + what);
    }
}
