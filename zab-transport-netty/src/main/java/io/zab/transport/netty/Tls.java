package io.zab.transport.netty;

import io.zab.transport.Hello;
import io.zab.transport.netty.keys.KeySource;
import io.zab.transport.netty.keys.KeySources;
import io.zab.transport.netty.keys.PeerIdentity;
import io.zab.transport.netty.keys.SharedKeyGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The keys and certificates for mutual TLS 1.3 between nodes. Immutable and thread-safe.
 *
 * <pre>{@code
 * NettyTransport.builder().tls(Tls.sharedKey(Path.of("cluster.key"))).build();
 * }</pre>
 *
 * <p><b>Identity.</b> A certificate must allow both client and server authentication, and must have exactly one URI
 * subject alternative name for its cluster: {@code zab://<cluster>/<id>}. Observers may share the name
 * {@code zab://<cluster>/observer}, which is never accepted from a listening node or with the id of one. Common names,
 * DNS names and wildcards are never consulted. {@link #withIdentity} replaces this rule, and a
 * {@linkplain #sharedKey shared key} has no name. An authenticated peer is fully trusted. Revocation lists are not
 * checked, so prefer short lifetimes.
 *
 * <p><b>Start.</b> The factory methods read nothing. A starting node loads the keys and runs a handshake with itself.
 * If either fails, it throws a {@link io.zab.StartException} that names the file, the cause and the remedy.
 *
 * <p><b>Reload.</b> A running node checks for new keys every 10 seconds and uses them for new connections once they
 * pass the same test. Otherwise it keeps the old keys and reports the error in the log and in
 * {@link NettyTransport#security()}. Established links stay up, even past the expiry of a certificate, unless they
 * depend on a certificate that was removed from the trusted ones.
 *
 * <p><b>Files.</b> Key files are regular files of up to 4 MiB, also behind symbolic links. Certificates may be PEM, DER
 * or PKCS#7, in any order, and may share one PEM file with the key; {@link #pem} lists the key types. The text may have
 * any line ending or indentation, a byte order mark, UTF-16, and other text between the PEM blocks. A key that every
 * user can read causes a warning. Changed files are used if they are the same 1 s later.
 *
 * <p><b>Expiry.</b> A node warns 30, 7 and 1 days before its certificate expires, but only in the last third of its
 * lifetime, and again once it has expired.
 *
 * <p>A certificate file may hold earlier and later versions of the certificate and its intermediates, in any order. The
 * node presents the valid chain that lasts longest, reports that chain's expiry, and switches when a later one becomes
 * valid.
 */
public final class Tls {
    private final KeySource source;
    private final PeerIdentity identity;

    private Tls(KeySource source, PeerIdentity identity) {
        this.source = source;
        this.identity = identity;
    }

    /**
     * Returns TLS settings that use PEM files. The same file may be passed more than once, and DER files work too.
     *
     * @param chain this node's certificate and any intermediate certificates
     * @param key the unencrypted private key in PKCS#8, PKCS#1 or SEC1 form: RSA with at least 2048 bits, EC on P-256,
     *     P-384 or P-521, or EdDSA
     * @param trusted the certificates of the authorities that issue the nodes' certificates
     */
    public static Tls pem(Path chain, Path key, Path trusted) {
        return new Tls(
                KeySources.pem(
                        Objects.requireNonNull(chain, "chain"),
                        Objects.requireNonNull(key, "key"),
                        Objects.requireNonNull(trusted, "trusted")),
                PeerIdentity.URI_NAME);
    }

    /**
     * Returns TLS settings that use PKCS#12 files. The passwords are copied, so the caller may clear its arrays.
     *
     * @param keys a key store with exactly one private key and its certificate chain
     * @param password the password of the key store and of the key in it
     * @param trusted a trust store, or a PEM file, with the certificates of the issuing authorities
     * @param trustPassword the password of the trust store; ignored for a PEM file
     */
    public static Tls pkcs12(Path keys, char[] password, Path trusted, char[] trustPassword) {
        return new Tls(
                KeySources.pkcs12(
                        Objects.requireNonNull(keys, "keys"),
                        Objects.requireNonNull(password, "password").clone(),
                        Objects.requireNonNull(trusted, "trusted"),
                        Objects.requireNonNull(trustPassword, "trustPassword").clone()),
                PeerIdentity.URI_NAME);
    }

    /**
     * Returns TLS settings that use the application's own {@link SSLContext}.
     *
     * <p>Initialize the context with a trust manager for your own authority, because a context without one trusts every
     * authority in the JVM's default trust store. The transport cannot see what a context trusts, so links that depend
     * on a removed authority stay up until the node restarts.
     *
     * <p>For the same reason, the transport quotes the JDK's reason for an untrusted certificate.
     *
     * @param source called when a node starts, and every 10 seconds on a background thread; return another instance to
     *     replace the keys
     */
    public static Tls context(Supplier<SSLContext> source) {
        return new Tls(KeySources.context(Objects.requireNonNull(source, "source")), PeerIdentity.URI_NAME);
    }

    /**
     * Returns TLS settings for a cluster without a certificate authority, in which every node has the same key file.
     *
     * <p>A node presents the certificate that matches the file's private key, and trusts only the certificates in the
     * file. Any holder of the file can claim any peer id, so use one file per cluster.
     *
     * <p>To replace the key, change the file three times and let every node reload it each time: add the new
     * certificate, replace the private key, and remove the old certificate.
     *
     * @param file a file written by {@link #createSharedKey}
     */
    public static Tls sharedKey(Path file) {
        return new Tls(KeySources.sharedKey(Objects.requireNonNull(file, "file")), PeerIdentity.ANY);
    }

    /**
     * Writes a new key file for {@link #sharedKey}, readable only by its owner (mode 0600).
     *
     * <p>The file holds a P-256 private key and its self-signed certificate, valid for 100 years, as PEM text. This
     * method runs the {@code keytool} program of the current Java runtime, which takes about a second.
     *
     * @param file the file to create, in an existing directory
     * @throws java.nio.file.FileAlreadyExistsException if the file exists; it is never overwritten
     * @throws IOException if the file cannot be written, or {@code keytool} is missing or fails
     */
    public static void createSharedKey(Path file) throws IOException {
        SharedKeyGenerator.create(Objects.requireNonNull(file, "file"));
    }

    /**
     * Returns a copy that binds certificates to peers with {@code check} instead of the {@code zab://} name. Use it if
     * your authority cannot issue such names.
     *
     * <p>The check receives a certificate from a trusted authority and the hello of its holder. It must return true
     * only if that holder may act as {@link Hello#peer()} of {@link Hello#cluster()}. It also receives this node's own
     * certificate and hello, at start and at each reload. For a certificate that observers share, require that
     * {@link Hello#listens()} is false.
     *
     * <p>A connecting node sends its hello before it can run the check. Any holder of a trusted certificate that
     * answers at a peer's address therefore learns the cluster's name and its peer ids, but no data.
     *
     * @param check thread-safe and non-blocking, because it runs on network threads; an exception refuses the peer
     */
    public Tls withIdentity(BiPredicate<X509Certificate, Hello> check) {
        return new Tls(source, PeerIdentity.custom(Objects.requireNonNull(check, "check")));
    }

    KeySource source() {
        return source;
    }

    PeerIdentity identity() {
        return identity;
    }

    /** Names the source of the keys. The text contains no secret. */
    @Override
    public String toString() {
        return "Tls[" + source.name() + "]";
    }
}
