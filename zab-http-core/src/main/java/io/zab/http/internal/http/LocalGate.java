package io.zab.http.internal.http;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Keeps the data of a node without tokens on its own machine. Probes and scrapes may come from anywhere.
 *
 * <p>The client's address is not enough, because a proxy or a browser on that machine sends requests for others. The
 * {@code Host} check stops a site whose name resolves to 127.0.0.1, and {@link BrowserGuard} stops all other sites.
 */
public final class LocalGate implements Gate {
    /** The paths that describe the node and hold none of its data. */
    public static final Set<String> MONITORING = Set.of("/status", "/members", "/metrics");

    /** Any port is accepted, so that an SSH tunnel works. The wildcard address also reaches this machine. */
    private static final Pattern LOCAL_HOST =
            Pattern.compile("(?i)(localhost|127(\\.[0-9]{1,3}){3}|0\\.0\\.0\\.0|\\[(::|(0:){7})[01]?])(:[0-9]{1,5})?");

    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Via");

    private final Predicate<String> monitoring;
    private final String refusal;

    /**
     * Creates a gate.
     *
     * @param monitoring whether every client may read a path
     * @param remedy the sentence that tells a refused client how to serve other machines
     */
    public LocalGate(Predicate<String> monitoring, String remedy) {
        this.monitoring = monitoring;
        this.refusal = "Without a token, only programs on the node's machine reach its data, at localhost or 127.0.0.1"
                + " and without a proxy. " + remedy;
    }

    @Override
    public Decision check(Request request, List<Route> table) {
        String host = request.header("Host");
        // Every browser sends that header, but a script that speaks HTTP/1.0 need not.
        if ((isDirect(request) && (host == null || isLocal(host))) || isExempt(request, table)) {
            return Decision.ADMITTED;
        }
        return Decision.rejected(Response.refused(request, 403, refusal));
    }

    /** {@link AdminGuard} is stricter than this gate, and names another remedy. */
    private boolean isExempt(Request request, List<Route> table) {
        return (request.method().equals("GET") && monitoring.test(request.path()))
                || table.stream()
                        .filter(route -> route.method().equals(request.method()) && route.matches(request.path()))
                        .limit(1)
                        .anyMatch(route -> route.need() == Need.NOTHING || route.need() == Need.ADMIN);
    }

    /** Returns whether the request comes from a loopback address, and no proxy has marked it. */
    static boolean isDirect(Request request) {
        return request.isFromLoopback() && PROXY_HEADERS.stream().allMatch(name -> request.header(name) == null);
    }

    /** Returns whether a {@code Host} header names this machine in a way that no other site can adopt. */
    static boolean isLocal(String host) {
        return LOCAL_HOST.matcher(host).matches();
    }
}
