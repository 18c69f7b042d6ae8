package io.zab.server.zookeeper;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.SecurityStatus;
import io.zab.transport.netty.Tls;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps {@code sslQuorum}, {@code ssl.quorum.*} and {@code quorum.auth.*} to zab's mutual TLS between nodes. */
final class QuorumSecurity {
    private static final String KEYS = "ssl\\.quorum\\.((key|trust)Store\\.(location|password|passwordPath|type)"
            + "|clientAuth|protocol|enabledProtocols|ciphersuites|(clientH|h)ostnameVerification|allowReverseDnsLookup)";

    /** The stores that ZooKeeper uses only for the links that a server opens, or only for those that it accepts. */
    static final String ONE_WAY_STORES =
            "ssl\\.quorum\\.(client\\.key|server\\.trust)Store\\.(location|password|passwordPath|type)";

    private static final String VERIFICATION = "ssl.quorum.hostnameVerification";
    private static final String SOURCE_VERIFICATION = "ssl.quorum.clientHostnameVerification";
    private static final String REMEDY = " Set sslQuorum=true with ssl.quorum.keyStore.location and"
            + " ssl.quorum.trustStore.location, or add --shared-key with a file from keygen, or --tls-cert";

    private final Settings settings;
    private final List<String> warnings;
    private final int self;
    /** Whether TLS replaces a SASL login. An authority also certifies other machines, so trust is not enough. */
    private final boolean login;

    private final boolean sslQuorum;
    private final boolean unified;
    private final boolean fipsMode;
    private final boolean hasKeys;
    private final List<String> saslKeys;
    private boolean usesStores;
    private @Nullable PeerHosts hosts;

    QuorumSecurity(Settings settings, Ensemble ensemble, List<String> warnings) {
        this.settings = settings;
        this.warnings = warnings;
        self = ensemble.nodeId();
        sslQuorum = settings.flag("sslQuorum", false);
        unified = settings.isOn("portUnification");
        fipsMode = settings.get("fips-mode") == null || settings.isOn("fips-mode");
        hasKeys = !(sslQuorum || unified ? settings.matching(KEYS) : settings.ignore(KEYS)).isEmpty();
        if (!sslQuorum && !unified) {
            var _ = settings.ignore(ONE_WAY_STORES);
        }
        saslKeys = Stream.of("enableSasl", "learnerRequireSasl", "serverRequireSasl")
                .map(key -> "quorum.auth." + key)
                .filter(settings::isOn)
                .toList();
        login = !saslKeys.isEmpty() && !ensemble.standalone();
    }

    /** Returns whether the configuration asks for plaintext or for TLS. {@link #check} enforces the latter. */
    boolean isChosen() {
        return settings.get("sslQuorum") != null || login || usesStores;
    }

    List<PeerAddress> servers() {
        return settings.matching(Ensemble.SERVER).stream()
                .map(line -> ServerLine.parse(line).address())
                .toList();
    }

    /** Limits {@code --tls-cert} to the listed servers. {@link #applyTo} replaces this filter for the stores. */
    NettyTransport.Builder withListedCallers(NettyTransport.Builder transport) {
        if (!login) {
            return transport;
        }
        PeerHosts check = hosts == null ? new PeerHosts(servers(), false, false) : hosts;
        hosts = check;
        return transport.callerFilter((certificate, hello, _) -> {
            String prefix = "zab://" + hello.cluster() + "/";
            String own = prefix + hello.peer().value();
            if (hasName(certificate, prefix + "observer")) {
                return "with quorum.auth.*, observers cannot share a name. Issue a certificate for "
                        + Terminal.escape(own);
            }
            // A shared key has no name, and admits all its holders.
            return hasName(certificate, own) && !check.isListed(hello.peer())
                    ? "it has no server.N here, which quorum.auth.* requires. List it on every server"
                    : null;
        });
    }

    private static boolean hasName(X509Certificate certificate, String name) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .anyMatch(each -> name.equals(each.get(1)));
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Loads the stores, if the configuration asks for TLS and names them. */
    void applyTo(NettyTransport.Builder transport) {
        if (!(sslQuorum || unified) || settings.nonEmpty("ssl.quorum.keyStore.location") == null) {
            return;
        }
        TlsStores stores = TlsStores.forPeers(settings, warnings);
        Tls tls = Tls.context(stores::current);
        if (settings.flag(VERIFICATION, true)) {
            PeerHosts check = new PeerHosts(servers(), settings.flag("ssl.quorum.allowReverseDnsLookup", true), !login);
            if (login) {
                requireOwnHost(stores, check);
            }
            hosts = check;
            // Behind NAT or a proxy, a correct server connects from another address than its host's.
            boolean checksSource =
                    settings.get(SOURCE_VERIFICATION) == null ? !fipsMode : settings.isOn(SOURCE_VERIFICATION);
            transport.callerFilter((certificate, hello, source) ->
                    !checksSource || check.namesSource(certificate, hello.peer(), source)
                            ? null
                            : "it connects from " + source.getHostAddress()
                                    + ", which its certificate does not name. If this repeats after"
                                    + " the lookup of that address, issue another certificate, or set "
                                    + SOURCE_VERIFICATION + "=false");
            // This server's own entry may be 0.0.0.0.
            tls = tls.withIdentity((certificate, hello) -> (hello.peer().value() == self && stores.isOwn(certificate))
                    || check.names(certificate, hello.peer()));
        } else if (login) {
            throw unidentified(VERIFICATION + " is false, so any certificate of the same authority could join."
                    + " Set it to true, with certificates that name the hosts of server.N");
        } else {
            tls = tls.withIdentity((_, _) -> true);
        }
        transport.tls(tls).allowPlaintext(unified);
        usesStores = true;
    }

    /** Refuses a certificate that cannot replace the login, which a ZooKeeper before 3.9.6 may have accepted. */
    private void requireOwnHost(TlsStores stores, PeerHosts check) {
        List<String> names = stores.ownNames();
        boolean stricter =
                !settings.flag(VERIFICATION, !fipsMode) || names.stream().anyMatch(name -> name.contains("*"));
        if (stricter && !check.mayAccept(names, new PeerId(self))) {
            throw unidentified("this server's certificate names only " + Terminal.escape(names)
                    + ". Issue one for the exact host of its server.N");
        }
    }

    private CommandFailed unidentified(String reasonAndRemedy) {
        return ZooConfig.invalid(String.join(", ", saslKeys) + ": zab identifies servers with TLS instead of SASL, but "
                + reasonAndRemedy + ", or give all servers --shared-key with a file from keygen");
    }

    /** Names the stores in an error of the transport, which knows them only as an {@code SSLContext}. */
    StartException explain(StartException failure) {
        String message = String.valueOf(failure.getMessage());
        if (!usesStores || !message.startsWith("tls(...)")) {
            return failure;
        }
        return new StartException(
                message.replace("tls(...)", "ssl.quorum.keyStore.location")
                        .replace("the supplied SSLContext", "its key")
                        .replace("the SSLContext", "this server")
                        .replace("its trust store", "ssl.quorum.trustStore.location"),
                failure);
    }

    /** Returns the check of host names, which needs a periodic refresh, or null. */
    @Nullable
    PeerHosts hosts() {
        return hosts;
    }

    /** Throws if the links are less secure than the configuration demands. */
    void check(SecurityStatus links) {
        if (sslQuorum && (!links.tlsEnabled() || (links.plaintextAllowed() && !unified))) {
            throw ZooConfig.invalid("sslQuorum is true, but the links between nodes accept plaintext." + REMEDY
                    + ". Omit --allow-plaintext");
        }
        if (!saslKeys.isEmpty() && links.plaintextAllowed()) {
            throw ZooConfig.invalid(String.join(", ", saslKeys)
                    + ": the links between nodes are not authenticated. zab does that with TLS instead of SASL."
                    + REMEDY
                    + ". Omit portUnification and --allow-plaintext");
        }
        Setting ciphers = settings.nonEmpty("ssl.quorum.ciphersuites");
        if (ciphers != null && sslQuorum && !usesStores) {
            throw ciphers.invalid(
                    "it cannot apply to --shared-key or --tls-cert. Remove it, or use the stores of ssl.quorum.*");
        }
        if (!usesStores && (hasKeys || unified)) {
            warnings.add("ssl.quorum.* and portUnification have no effect "
                    + (links.tlsEnabled() ? "beside --shared-key or --tls-cert" : "without sslQuorum and a key store"));
        }
    }
}
