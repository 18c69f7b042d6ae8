package io.zab.transport.netty;

import io.zab.transport.netty.keys.Certificates;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for tests. Its peers belong to the cluster "test". */
public final class TestAuthority {
    private static final AtomicLong SERIALS = new AtomicLong();

    private final TestKey own;

    public TestAuthority(String name) {
        this(new Request(null, "CN=" + name).authority().issue());
    }

    private TestAuthority(TestKey own) {
        this.own = own;
    }

    X509Certificate certificate() {
        return own.certificate();
    }

    TestAuthority intermediate(String name) {
        return new TestAuthority(request("CN=" + name).authority().issue());
    }

    /** Issues another certificate for the name and key of an authority: a renewal or a cross-signature. */
    X509Certificate certify(TestAuthority other, Duration start, Duration end) {
        return request(other.certificate().getSubjectX500Principal().getName())
                .authority()
                .keys(new KeyPair(other.certificate().getPublicKey(), other.own.key()))
                .valid(start, end)
                .issue()
                .certificate();
    }

    /** Issues a correct certificate for a peer. */
    TestKey peer(int id) {
        return requestFor(id).issue();
    }

    public Request requestFor(int id) {
        return request("CN=node-" + id).uris("zab://test/" + id);
    }

    Request request(String subject) {
        return new Request(own, subject);
    }

    /** Returns a key with a self-signed certificate, as in a shared key file. */
    static TestKey selfSigned() {
        return new Request(null, "CN=zab shared key").issue();
    }

    static KeyPair keyPair(String algorithm, int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    /** The contents of a certificate. By default it has a P-256 key, both usages and a year to live. */
    public static final class Request {
        private final TestKey issuer;
        private final X500Principal subject;
        private List<GeneralName> names = List.of();
        private KeyPurposeId[] usages = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        private Duration from = Duration.ofDays(-1);
        private Duration until = Duration.ofDays(365);
        private KeyPair keys;
        private boolean authority;

        private Request(TestKey issuer, String subject) {
            this.issuer = issuer;
            this.subject = new X500Principal(subject);
        }

        Request uris(String... uris) {
            names = Stream.of(uris)
                    .map(uri -> new GeneralName(GeneralName.uniformResourceIdentifier, uri))
                    .toList();
            return this;
        }

        Request dnsName(String name) {
            names = List.of(new GeneralName(GeneralName.dNSName, name));
            return this;
        }

        Request address(InetAddress address) {
            names = List.of(new GeneralName(GeneralName.iPAddress, address.getHostAddress()));
            return this;
        }

        Request usages(KeyPurposeId... only) {
            usages = only;
            return this;
        }

        /** Sets the validity period relative to now. */
        public Request valid(Duration start, Duration end) {
            from = start;
            until = end;
            return this;
        }

        Request expired() {
            return valid(Duration.ofDays(-2), Duration.ofDays(-1));
        }

        Request keys(KeyPair pair) {
            keys = pair;
            return this;
        }

        private Request authority() {
            authority = true;
            return valid(Duration.ofDays(-1000), Duration.ofDays(1000));
        }

        public TestKey issue() {
            KeyPair pair = keys == null ? keyPair("EC", 256) : keys;
            Instant now = Instant.now();
            var builder = new JcaX509v3CertificateBuilder(
                    issuer == null ? subject : issuer.certificate().getSubjectX500Principal(),
                    BigInteger.valueOf(SERIALS.incrementAndGet()),
                    Date.from(now.plus(from)),
                    Date.from(now.plus(until)),
                    subject,
                    pair.getPublic());
            try {
                if (authority) {
                    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
                } else {
                    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages));
                }
                if (!names.isEmpty()) {
                    builder.addExtension(
                            Extension.subjectAlternativeName,
                            false,
                            new GeneralNames(names.toArray(GeneralName[]::new)));
                }
                List<X509Certificate> chain = new ArrayList<>();
                chain.add(new JcaX509CertificateConverter()
                        .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA")
                                .build(issuer == null ? pair.getPrivate() : issuer.key()))));
                if (issuer != null && !Certificates.isSelfIssued(issuer.certificate())) {
                    chain.addAll(issuer.chain());
                }
                return new TestKey(pair.getPrivate(), chain);
            } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
                throw new AssertionError(e);
            }
        }
    }
}
