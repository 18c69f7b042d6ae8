package io.zab.http.internal.access;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.NodeStatus;
import io.zab.concurrent.RelayedLogger;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.LocalGate;
import io.zab.http.internal.http.Periodic;
import io.zab.http.internal.http.PortThreads;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.json.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The HTTPS keys and the tokens of one node's API or client port, each optional. It reloads their files. Thread-safe. */
public final class ApiSecurity implements Gate, AutoCloseable {
    private static final Logger LOG = RelayedLogger.of(ApiSecurity.class);
    private static final long RELOAD_MILLIS = 1_000;
    private static final String REMEDY = "To serve others, start the node with --http-tokens. If a service mesh or a"
            + " firewall admits only trusted clients, use --allow-anonymous or zab.http.allow-anonymous=true instead";

    private final @Nullable HttpsCertificate certificate;
    private final @Nullable TokenFile tokenFile;
    private final Gate tokenGate;
    private final ScheduledExecutorService reloader;
    private final @Nullable ApplicationGate application;

    /** Who gets in, apart from the holders of tokens. */
    private record Policy(boolean inApplication, boolean allowPlaintext, boolean allowAnonymous) {}

    /**
     * Loads the files that are given. HTTPS needs both {@code chain} and {@code key}.
     *
     * @throws IOException if a file is unusable; the message names the cause and the remedy
     */
    public ApiSecurity(@Nullable Path chain, @Nullable Path key, @Nullable Path tokens) throws IOException {
        this(chain, key, tokens, "--http-tokens");
    }

    /** Names the token file by {@code flag} in messages. */
    public ApiSecurity(@Nullable Path chain, @Nullable Path key, @Nullable Path tokens, String flag)
            throws IOException {
        this(chain, key, tokens, flag, new Policy(false, false, false), new PortThreads());
    }

    private ApiSecurity(
            @Nullable Path chain,
            @Nullable Path key,
            @Nullable Path tokens,
            String flag,
            Policy policy,
            PortThreads threads)
            throws IOException {
        this.certificate = chain == null ? null : new HttpsCertificate(chain, Objects.requireNonNull(key, "key"));
        this.tokenFile = tokens == null ? null : new TokenFile(tokens, flag);
        TokenGate byToken = tokenFile == null ? null : new TokenGate(tokenFile::tokens);
        this.tokenGate = byToken != null
                ? byToken
                : policy.allowAnonymous ? Gate.OPEN : new LocalGate(LocalGate.MONITORING::contains, REMEDY);
        this.application = policy.inApplication
                ? new ApplicationGate(this::checkAsServer, byToken, policy.allowPlaintext, policy.allowAnonymous)
                : null;
        this.reloader = Executors.newSingleThreadScheduledExecutor(threads.named("zab-http-reload"));
        if (certificate != null) {
            repeat(certificate::reload);
        }
        if (tokenFile != null) {
            repeat(tokenFile::reload);
        }
    }

    /**
     * Checks the {@code zab.http.*} settings, and loads their files.
     *
     * @throws PropertyException if a setting or a file cannot be used
     */
    public static ApiSecurity load(Values values, InetSocketAddress address, PortThreads threads) {
        Path chain = values.path(Key.HTTP_CERT).orElse(null);
        Path key = values.path(Key.HTTP_KEY).orElse(null);
        Path tokens = values.path(Key.HTTP_TOKENS).orElse(null);
        Policy policy = new Policy(
                values.launcher().isApplication(),
                values.flag(Key.HTTP_ALLOW_PLAINTEXT_TOKENS, false),
                values.flag(Key.HTTP_ALLOW_ANONYMOUS, false));
        values.requireValid();
        String tokensName = values.name(Key.HTTP_TOKENS);
        String keyNames = values.name(Key.HTTP_CERT) + " and " + values.name(Key.HTTP_KEY);
        String plaintextName = values.name(Key.HTTP_ALLOW_PLAINTEXT_TOKENS);
        if ((chain == null) != (key == null)) {
            throw new PropertyException(values.name(key == null ? Key.HTTP_KEY : Key.HTTP_CERT) + " is missing; give "
                    + keyNames + " together");
        }
        if (tokens == null && policy.allowPlaintext) {
            throw new PropertyException(plaintextName + " needs " + tokensName + ". Without it, the API "
                    + (policy.inApplication ? "accepts" : "needs") + " no token");
        }
        if (tokens != null && policy.allowAnonymous) {
            throw new PropertyException(values.name(Key.HTTP_ALLOW_ANONYMOUS) + " cannot be combined with " + tokensName
                    + ". Remove one of the two");
        }
        // An application's probes need such an address, so its gate checks each request instead.
        if (tokens != null
                && chain == null
                && !address.getAddress().isLoopbackAddress()
                && !policy.allowPlaintext
                && !policy.inApplication) {
            throw new PropertyException("Tokens would cross the network unencrypted, because "
                    + values.name(Key.HTTP_ADDRESS) + " is " + address.getHostString() + ". Add " + keyNames + ", or "
                    + plaintextName + " if a proxy or a service mesh encrypts the traffic");
        }
        try {
            return new ApiSecurity(chain, key, tokens, tokensName, policy, threads);
        } catch (IOException e) {
            throw new PropertyException("Cannot secure the HTTP API: " + e.getMessage());
        }
    }

    private void repeat(Runnable reload) {
        Periodic.repeat(reloader, RELOAD_MILLIS, reload, LOG, "could not reload a file of the HTTP API");
    }

    /** Returns the source of the context for new connections, or null without HTTPS. */
    public @Nullable Supplier<SSLContext> https() {
        HttpsCertificate current = certificate;
        return current == null ? null : () -> current.keys().context();
    }

    /** Returns the current version of the token file, which must have been given. */
    public ClientPort.Tokens clientTokens() {
        return Objects.requireNonNull(tokenFile).tokens();
    }

    @Override
    public Decision check(Request request, List<Route> table) {
        return application == null ? checkAsServer(request, table) : application.check(request, table);
    }

    /** Returns whether an admitted probe or scrape must not quote the application's data. */
    public boolean hidesDataFrom(Request request) {
        return application != null && !application.allowAnonymous() && request.token() == null;
    }

    /** With HTTPS, only the health routes answer plain HTTP, so that probes need no certificate. */
    private Decision checkAsServer(Request request, List<Route> table) {
        if (certificate != null && !request.isSecure() && !request.path().startsWith("/health/")) {
            return Decision.rejected(Response.refused(request, 403, "This node serves HTTPS. Use an https:// address"));
        }
        return tokenGate.check(request, table);
    }

    /** Returns the meters of the certificate and the reloads, with the tags of {@code node}. */
    public MeterBinder meters(NodeStatus node) {
        return registry -> {
            Tags tags =
                    Tags.of("zab.cluster", node.cluster(), "zab.node", node.id().toString());
            Gauge.builder("zab.http.certificate.expiry", this::expirySeconds)
                    .description("Unix time at which the HTTPS certificate expires")
                    .baseUnit("seconds")
                    .tags(tags)
                    .register(registry);
            Gauge.builder("zab.http.reload.failed", () -> errors().isEmpty() ? 0 : 1)
                    .description("1 if the latest HTTPS keys or tokens could not be loaded, otherwise 0")
                    .tags(tags)
                    .register(registry);
        };
    }

    /** Returns the Unix time at which the certificate expires, or NaN. */
    public double expirySeconds() {
        return certificate == null ? Double.NaN : certificate.keys().expiry().getEpochSecond();
    }

    /** Returns why the latest files could not be loaded, or an empty string. */
    public String errors() {
        return Stream.of(certificate == null ? null : certificate.error(), tokenFile == null ? null : tokenFile.error())
                .filter(Objects::nonNull)
                .collect(Collectors.joining("; "));
    }

    /** Returns the member {@code api} of the node's status. */
    public Map<String, @Nullable Object> status() {
        String errors = errors();
        return Json.object(
                "httpsEnabled",
                certificate != null,
                "tokensRequired",
                tokenFile != null,
                "certificateExpiry",
                certificate == null ? null : certificate.keys().expiry(),
                "lastReloadError",
                errors.isEmpty() ? null : errors);
    }

    @Override
    public void close() {
        reloader.shutdown();
    }
}
