package io.zab.server.zookeeper;

import io.netty.util.NetUtil;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.server.program.Terminal;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a peer's certificate names its host, or an address or the reverse name of that host. The check must not
 * block, so a mismatch only asks {@link #refresh} for the lookups, and the peer's next attempt can pass. Thread-safe.
 */
final class PeerHosts {
    private static final Logger LOG = LoggerFactory.getLogger(PeerHosts.class);
    /** The tags of DNS names and IP addresses among the subject alternative names. */
    private static final List<Object> HOST_TAGS = List.of(2, 7);

    private static final int SOURCES_MAX = 1024;

    private final List<PeerAddress> listed;
    private final boolean reverseLookups;
    private final boolean wildcards;
    private final Map<PeerId, List<String>> aliases = new ConcurrentHashMap<>();
    private final Map<PeerId, List<String>> refused = new ConcurrentHashMap<>();
    private final Map<PeerId, List<String>> reported = new ConcurrentHashMap<>();
    private final Map<InetAddress, List<String>> sourceNames = new ConcurrentHashMap<>();
    private final Map<PeerId, InetAddress> refusedSources = new ConcurrentHashMap<>();
    private volatile List<PeerAddress> lastMembers = List.of();

    PeerHosts(List<PeerAddress> listed, boolean reverseLookups, boolean wildcards) {
        this.listed = listed;
        this.reverseLookups = reverseLookups;
        this.wildcards = wildcards;
    }

    boolean names(X509Certificate certificate, PeerId peer) {
        List<String> names = namesOf(certificate);
        if (matches(names, hostsOf(peer, List.of())) || matches(names, aliases.getOrDefault(peer, List.of()))) {
            return true;
        }
        refused.put(peer, names);
        return false;
    }

    /** Returns whether the certificate names the address, its reverse name, or a server's host that has it. */
    boolean namesSource(X509Certificate certificate, PeerId peer, InetAddress source) {
        if (matches(namesOf(certificate), sourceNames.getOrDefault(source, List.of(source.getHostAddress())))) {
            return true;
        }
        refusedSources.put(peer, source);
        return false;
    }

    boolean isListed(PeerId peer) {
        return !hostsOf(peer, lastMembers).isEmpty();
    }

    /** Returns whether other servers may accept these names for this one, whose entry may be 0.0.0.0. It blocks. */
    boolean mayAccept(List<String> names, PeerId self) {
        List<String> hosts = hostsOf(self, List.of());
        return hosts.isEmpty()
                ? names.stream().anyMatch(this::isUsable)
                : matches(names, hosts)
                        || matches(names, hosts.stream().flatMap(this::lookUp).toList());
    }

    private boolean isUsable(String name) {
        return wildcards || !name.contains("*");
    }

    /** Looks up the hosts of refused peers. The {@code members} include voters that were added without a server.N. */
    void refresh(Collection<PeerAddress> members) {
        lastMembers = List.copyOf(members);
        if (sourceNames.size() > SOURCES_MAX) {
            sourceNames.clear();
        }
        refusedSources.forEach((peer, source) -> {
            refusedSources.remove(peer);
            String address = source.getHostAddress();
            // Servers may share an address.
            Stream<String> hosts = Stream.concat(listed.stream(), members.stream())
                    .map(PeerAddress::host)
                    .filter(host -> lookUp(host).anyMatch(address::equals));
            sourceNames.put(source, Stream.concat(lookUp(address), hosts).toList());
        });
        refused.forEach((peer, names) -> {
            refused.remove(peer);
            List<String> hosts = hostsOf(peer, members).stream()
                    .flatMap(this::lookUp)
                    .distinct()
                    .toList();
            aliases.put(peer, hosts);
            if (!matches(names, hosts) && !names.equals(reported.put(peer, names))) {
                LOG.warn(
                        "ssl.quorum.hostnameVerification refuses node {}: its certificate names {}, but {}."
                                + " List one of those names in its server.N, or issue another certificate{}",
                        peer,
                        Terminal.escape(names),
                        hosts.isEmpty() ? "it has no server.N here" : "its hosts are " + hosts,
                        wildcards ? "" : ". With quorum.auth.*, a wildcard names no server");
            }
        });
    }

    private List<String> hostsOf(PeerId peer, Collection<PeerAddress> members) {
        return Stream.concat(listed.stream(), members.stream())
                .filter(address -> address.peer().equals(peer) && !ServerLine.isWildcard(address.host()))
                .map(PeerAddress::host)
                .toList();
    }

    private Stream<String> lookUp(String host) {
        List<String> found = new ArrayList<>(List.of(host));
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                found.add(address.getHostAddress());
                if (reverseLookups) {
                    found.add(address.getCanonicalHostName());
                }
            }
        } catch (UnknownHostException e) {
            LOG.debug("cannot resolve {}", host, e);
        }
        return found.stream();
    }

    private boolean matches(List<String> names, List<String> hosts) {
        return hosts.stream().anyMatch(host -> names.stream().anyMatch(name -> isUsable(name) && matches(name, host)));
    }

    /** A wildcard stands for exactly one label of a DNS name. */
    static boolean matches(String name, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
        }
        String relative = host.replaceFirst("\\.$", "");
        return name.equalsIgnoreCase(relative) || name.equalsIgnoreCase(relative.replaceFirst("^[^.]+\\.", "*."));
    }

    /** The most specific common name counts only in a certificate without alternative host names. */
    static List<String> namesOf(X509Certificate certificate) {
        try {
            List<String> names = Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> HOST_TAGS.contains(name.get(0)))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
            if (!names.isEmpty()) {
                return names;
            }
            LdapName subject =
                    new LdapName(certificate.getSubjectX500Principal().getName());
            return subject.getRdns().stream()
                    .filter(part -> part.getType().equals("CN"))
                    .map(part -> String.valueOf(part.getValue()))
                    .reduce((_, specific) -> specific)
                    .stream()
                    .toList();
        } catch (CertificateParsingException | InvalidNameException _) {
            return List.of();
        }
    }
}
