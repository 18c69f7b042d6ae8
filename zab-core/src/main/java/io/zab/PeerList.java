package io.zab;

import static io.zab.PeerListText.quoted;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates a peer list, given as addresses or as text such as {@code 1=host:port,2=[::1]:7400}. It reports the first
 * error of every entry and resolves no names.
 */
final class PeerList {
    private static final Logger LOG = LoggerFactory.getLogger(PeerList.class);
    private static final String FORM = "Write each peer as id=host:port, such as 1=10.0.0.1:7400,2=10.0.0.2:7400";

    private static final Pattern ENTRY = Pattern.compile("([^=@]*)[=@](.*)");
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{[^}]*}?|\\$\\([^)]*\\)?|\\$\\w+|%\\w+%|\\{\\{[^}]*}*|<[^<>]*>");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]{0,31}://");
    private static final Pattern TWO_PORTS = Pattern.compile("(\\[[^]]*]|[^:]+):\\d+:\\d+(:participant|:observer)?");
    private static final Pattern IPV6 = Pattern.compile("([0-9A-Fa-f:.]+)(%[^%]+)?");

    private final SortedMap<PeerId, PeerAddress> addresses = new TreeMap<>();
    private final Map<String, PeerId> peersByAddress = new HashMap<>();
    private final List<String> problems;

    private PeerList(List<String> problems) {
        this.problems = problems;
    }

    /**
     * Returns the valid entries, and adds a sentence to {@code problems} for each invalid one. Logs a warning if an
     * entry looks commented out.
     */
    static SortedMap<PeerId, PeerAddress> parse(String text, List<String> problems) {
        PeerList list = new PeerList(problems);
        List<String> entries = PeerListText.entries(text);
        if (PeerListText.hasOpenQuote(text)) {
            list.report(text, "has an unmatched quote. Check that the list is complete, and remove the quote");
        } else if (entries.stream().allMatch(String::isEmpty)) {
            problems.add("peers(" + quoted(text) + ") is empty. " + FORM);
        } else {
            for (String entry : entries) {
                try {
                    list.add(address(entry));
                } catch (InvalidEntry e) {
                    list.report(entry.isEmpty() ? text : entry, e.problem);
                }
            }
            warnOfComments(text);
        }
        return list.addresses;
    }

    private static void warnOfComments(String text) {
        List<String> ids = PeerListText.commentedIds(text);
        if (!ids.isEmpty()) {
            LOG.warn(
                    "In the peer list, the entry with id {} starts with \";\", which separates peers and does not start a"
                            + " comment, so it is read as a peer. Delete the entry to leave the peer out, or remove"
                            + " the \";\" to keep it",
                    String.join(" and the one with id ", ids));
        }
    }

    /** Like {@link #parse}, for addresses that the application has built. */
    static SortedMap<PeerId, PeerAddress> check(List<PeerAddress> peers, List<String> problems) {
        PeerList list = new PeerList(problems);
        if (peers.isEmpty()) {
            problems.add("peers(...) is empty: list all peers, including this one");
        }
        for (PeerAddress address : peers) {
            try {
                if (address.host().startsWith("[")) {
                    throw new InvalidEntry("has host " + quoted(address.host()) + ": remove the brackets");
                }
                rejectVariableOrUrl(address.host());
                checkHost(address.host());
                list.add(address);
            } catch (InvalidEntry e) {
                list.report(address.peer() + "=" + address.host() + ":" + address.port(), e.problem);
            }
        }
        return list.addresses;
    }

    private void add(PeerAddress address) throws InvalidEntry {
        PeerId id = address.peer();
        PeerAddress sameId = addresses.putIfAbsent(id, address);
        if (sameId != null) {
            throw new InvalidEntry(
                    "has id " + id + ", which is already used by \"" + sameId + "\". Give each peer a unique id");
        }
        PeerId sameAddress = peersByAddress.putIfAbsent(address.hostAndPort().toLowerCase(Locale.ROOT), id);
        if (sameAddress != null) {
            throw new InvalidEntry("has the same address as peer " + sameAddress + ". Give each peer a unique address");
        }
    }

    private static PeerAddress address(String entry) throws InvalidEntry {
        if (entry.isEmpty()) {
            // Skipping it could bootstrap a cluster without the peer whose variable was not set.
            throw new InvalidEntry("has an empty entry: add the missing peer, or remove the extra comma or semicolon");
        }
        if (entry.startsWith("#") || entry.contains(" #")) {
            throw new InvalidEntry("has a comment, which a peer list cannot contain: remove it");
        }
        rejectVariableOrUrl(entry);
        Matcher parts = ENTRY.matcher(entry);
        if (!parts.matches()) {
            throw new InvalidEntry("has no \"=\": put the id of the voter before its address. " + FORM);
        }
        String endpoint = parts.group(2);
        if (entry.startsWith("server.") || TWO_PORTS.matcher(endpoint).matches()) {
            throw new InvalidEntry("is in ZooKeeper's format, but a peer has a numeric id and only one port. " + FORM);
        }
        PeerId id = PeerId.of(number("id", parts.group(1), PeerId.MAX));
        if (endpoint.contains("=")) {
            throw new InvalidEntry("has more than one \"=\": separate the peers with commas. " + FORM);
        }
        int colon = colonBeforePort(endpoint);
        return new PeerAddress(
                id, host(endpoint.substring(0, colon)), number("port", endpoint.substring(colon + 1), 65_535));
    }

    private static void rejectVariableOrUrl(String text) throws InvalidEntry {
        Matcher variable = VARIABLE.matcher(text);
        if (variable.find()) {
            throw new InvalidEntry(
                    "contains the unexpanded variable " + quoted(variable.group()) + ": replace it with its value");
        }
        Matcher scheme = SCHEME.matcher(text);
        if (scheme.find()) {
            throw new InvalidEntry("contains a URL: remove " + quoted(scheme.group()) + ". " + FORM);
        }
    }

    private static int colonBeforePort(String endpoint) throws InvalidEntry {
        if (endpoint.startsWith("[")) {
            int end = endpoint.indexOf("]:");
            if (end < 0) {
                throw new InvalidEntry("has no port after the brackets. Write an IPv6 address as [fd00::2]:7400");
            }
            return end + 1;
        }
        int colon = endpoint.lastIndexOf(':');
        if (colon < 0) {
            throw new InvalidEntry("has no port. " + FORM);
        }
        String host = endpoint.substring(0, colon);
        if (isIpv6(host) && endpoint.chars().noneMatch(PeerListText::isInvisible)) {
            throw new InvalidEntry("has more than one colon: put an IPv6 address in brackets, " + "[" + host + "]"
                    + endpoint.substring(colon) + ", and check that it ends with the port");
        }
        if (isIpv6(endpoint)) {
            throw new InvalidEntry("has no port. Write an IPv6 address as [fd00::2]:7400");
        }
        if (host.contains(":")) {
            throw new InvalidEntry("has more than one colon. " + FORM);
        }
        return colon;
    }

    private static String host(String text) throws InvalidEntry {
        boolean bracketed = text.startsWith("[");
        String host = bracketed ? text.substring(1, text.length() - 1) : text;
        if (host.isBlank()) {
            throw new InvalidEntry("has no host. " + FORM);
        }
        if (bracketed && !isIpv6(host)) {
            throw invalidHost(text, "Only an IPv6 address goes in brackets. " + FORM);
        }
        checkHost(host);
        return host;
    }

    /** Rejects only what cannot be a host. Resolvers and custom transports accept more names than DNS does. */
    private static void checkHost(String host) throws InvalidEntry {
        boolean bad = host.chars().anyMatch(c -> PeerListText.isInvisible(c) || "[]/@\",;=".indexOf(c) >= 0);
        if (bad || host.contains(":") && !isIpv6(host)) {
            throw invalidHost(host, "Give one name or address, without a port or spaces");
        }
    }

    private static InvalidEntry invalidHost(String host, String advice) {
        return new InvalidEntry(
                "has host " + quoted(host) + ", which is not a valid host name or IP address. " + advice);
    }

    /** Checks the shape only: eight groups, of which an IPv4 address may replace two, or fewer with "::". */
    private static boolean isIpv6(String text) {
        Matcher parts = IPV6.matcher(text);
        if (!parts.matches()) {
            return false;
        }
        String address = parts.group(1);
        int dot = address.indexOf('.');
        if (dot >= 0 && dot < address.lastIndexOf(':') || address.endsWith(":") && !address.endsWith("::")) {
            return false;
        }
        return address.contains("::") || address.chars().filter(c -> c == ':').count() == (dot < 0 ? 7 : 6);
    }

    private static int number(String what, String text, int max) throws InvalidEntry {
        String range = "; " + what + "s range from 1 to " + max;
        int value;
        try {
            value = Integer.parseInt(text);
        } catch (NumberFormatException _) {
            throw new InvalidEntry("has " + what + " "
                    + (text.matches("\\d+") ? text : quoted(text) + ", which is not a number") + range);
        }
        if (value < 1 || value > max) {
            throw new InvalidEntry("has " + what + " " + value + range);
        }
        return value;
    }

    private void report(String entry, String problem) {
        problems.add("peers(...): " + quoted(entry) + " " + problem);
    }

    /** Ends the check of one entry. */
    private static final class InvalidEntry extends Exception {
        private static final long serialVersionUID = 1;

        /** The rest of a sentence that starts with the entry. */
        private final String problem;

        InvalidEntry(String problem) {
            super(problem);
            this.problem = problem;
        }
    }
}
