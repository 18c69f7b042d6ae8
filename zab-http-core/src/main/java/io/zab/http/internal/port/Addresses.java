package io.zab.http.internal.port;

import io.zab.StartException;
import io.zab.embedded.internal.Advice;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.TypedText;
import io.zab.embedded.internal.Values;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the HTTP addresses of the settings and the command line. Quotes and invisible characters are ignored, and a port alone means
 * that port of 127.0.0.1. An invalid address throws {@link IllegalArgumentException} with a message for the user.
 */
public final class Addresses {
    private static final String LOOPBACK = "127.0.0.1";
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern SEPARATORS = Pattern.compile("[,;\"'\u2018\u2019\u201C\u201D\\p{IsWhite_Space}]+");
    private static final Pattern VARIABLE = Pattern.compile("\\$[{(\\w]|%\\w+%|\\{\\{|<.*>");
    private static final Pattern PERCENT_ESCAPE = Pattern.compile("%\\p{XDigit}{2}");
    private static final Pattern PORT_ONLY = Pattern.compile(":?(\\d+)(/.*)?");

    /** Groups: the scheme, if any, the host and port, and the path without final slashes. A query and a fragment are ignored. */
    private static final Pattern URL = Pattern.compile("(?:([^:/]*)://)?([^/?#]*+)([^?#]*?)/*+(?:[?#].*)?");

    private Addresses() {}

    /**
     * Returns the URLs in all values of {@code --server}, each with the path under which a proxy serves the node. An entry
     * without a scheme gets {@code defaultScheme}.
     */
    public static List<URI> servers(List<String> values, String defaultScheme) {
        List<String> entries = entries(String.join(",", values));
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("--server is empty; use http://host:port");
        }
        List<String> ports =
                entries.stream().filter(PORT_ONLY.asMatchPredicate()).toList();
        if (!ports.isEmpty() && ports.size() < entries.size()) {
            // In "host 8081" and "host:8081,8082", the port probably does not mean the local machine.
            throw invalid("--server", ports.getFirst(), "is a port in a list of hosts; write each server as host:port");
        }
        return entries.stream().map(entry -> server(entry, defaultScheme)).toList();
    }

    private static URI server(String entry, String defaultScheme) {
        String authority = authority("--server", entry);
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        if (host.contains(":") && !host.startsWith("[")) {
            throw invalid("--server", entry, "has more than one colon; use host:port, or [::1]:8081 for IPv6");
        }
        if (host.contains("_")) {
            throw invalid("--server", entry, "has an underscore, which Java's HTTP client rejects; use the IP address");
        }
        int port = hasPort ? port("--server", entry, authority.substring(colon + 1), 1) : -1;
        URI root;
        try {
            root = new URI(scheme(entry, defaultScheme) + "://" + host + (hasPort ? ":" + port : ""))
                    .parseServerAuthority();
        } catch (URISyntaxException _) {
            throw invalid("--server", entry, "has no valid host name or IP address; use http://host:port");
        }
        try {
            return new URI(new URI(root + path(entry)).toASCIIString());
        } catch (URISyntaxException _) {
            throw invalid("--server", entry, "has an invalid path; percent-encode its special characters");
        }
    }

    private static String path(String entry) {
        Matcher url = URL.matcher(entry);
        return url.matches() ? url.group(3) : "";
    }

    private static String scheme(String entry, String absent) {
        Matcher url = URL.matcher(entry);
        return url.matches() && url.group(1) != null ? url.group(1).toLowerCase(Locale.ROOT) : absent;
    }

    /** Returns the resolved {@code zab.http.address}, and throws {@link PropertyException} if it is invalid. */
    static InetSocketAddress listen(Values values) {
        try {
            return listen(
                    values.name(Key.HTTP_ADDRESS),
                    values.text(Key.HTTP_ADDRESS).orElseThrow(),
                    values.has(Key.HTTP_CERT) || values.has(Key.HTTP_KEY));
        } catch (IllegalArgumentException e) {
            throw new PropertyException(Advice.replacePropertiesAndFlags(String.valueOf(e.getMessage()), values::name));
        }
    }

    /** Returns the resolved address of a port that serves TLS or does not. */
    public static InetSocketAddress listen(String option, String value, boolean https) {
        List<String> entries = entries(value);
        if (entries.size() != 1) {
            throw invalid(option, value, "is not one address; use a port, or host:port");
        }
        String entry = entries.getFirst();
        String authority = authority(option, entry);
        if (!https && scheme(entry, "http").equals("https")) {
            throw invalid(option, entry, "is an https:// address; add --http-cert and --http-key");
        }
        if (!path(entry).isEmpty()) {
            throw invalid(option, entry, "has a path, but a port always serves at /; use a port, or host:port");
        }
        int colon = authority.lastIndexOf(':');
        if (colon <= authority.lastIndexOf(']')) {
            throw invalid(option, entry, "has no port; use a port from 0 to 65535, or host:port");
        }
        int port = port(option, entry, authority.substring(colon + 1), 0);
        InetSocketAddress address = new InetSocketAddress(authority.substring(0, colon), port);
        if (address.isUnresolved()) {
            throw new StartException(
                    option + ": \"" + TypedText.escapeControls(authority)
                            + "\" has a host that cannot be resolved. Check DNS, or listen at 0.0.0.0",
                    new UnknownHostException(address.getHostString()));
        }
        return address;
    }

    private static List<String> entries(String text) {
        return SEPARATORS
                .splitAsStream(INVISIBLE.matcher(text).replaceAll(""))
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /** Returns the host and port of an entry, without the scheme and path. */
    private static String authority(String option, String entry) {
        Matcher url = URL.matcher(entry);
        int end = url.matches() ? url.end(2) : entry.length();
        // Two escapes after the host, such as %C3%A9, look like a variable of Windows.
        String unescaped = entry.substring(0, end)
                + PERCENT_ESCAPE.matcher(entry.substring(end)).replaceAll("-");
        if (VARIABLE.matcher(unescaped).find()) {
            throw invalid(option, entry, "contains an unexpanded variable; replace it with its value");
        }
        Matcher port = PORT_ONLY.matcher(entry);
        if (port.matches()) {
            return LOOPBACK + ":" + port.group(1);
        }
        if (!url.matches() || !scheme(entry, "http").matches("https?")) {
            throw invalid(option, entry, "is not an http:// or https:// address");
        }
        String authority = url.group(2);
        if (authority.contains("=")) {
            throw invalid(option, entry, "looks like an entry of --peers; use the node's HTTP address, without an id");
        }
        // Nodes accept only bearer tokens, so a user name and password mean nothing.
        return authority.substring(authority.lastIndexOf('@') + 1);
    }

    private static int port(String option, String entry, String text, int min) {
        int port = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
        if (port < min || port > 65_535) {
            throw invalid(option, entry, "has an invalid port; use a number from " + min + " to 65535");
        }
        return port;
    }

    private static IllegalArgumentException invalid(String option, String text, String problem) {
        // A user may have put a token before the host or into the query.
        String shown = text.replaceAll("(?s)(^|(?<=://))(?!\\w+://).*@|\\?.*", "");
        return new IllegalArgumentException(option + ": \"" + TypedText.escapeControls(shown) + "\" " + problem);
    }
}
