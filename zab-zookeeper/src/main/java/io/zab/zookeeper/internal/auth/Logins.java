package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.Reply;
import io.zab.zookeeper.internal.wire.Request;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Objects;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** The identities that one connection has proved. Not thread-safe. */
public final class Logins {
    public static final int IDENTITIES_MAX = 128;
    /** The limit of the encoded identities, which every write carries. */
    public static final int BYTES_MAX = 16 * 1024;

    /** ZooKeeper's clients use these two names for DIGEST-MD5. */
    private static final String SASL_PROTOCOL = "zookeeper";

    private static final String SASL_SERVER_NAME = "zk-sasl-md5";

    private final Credentials credentials;
    private Identities identities = Identities.NONE;
    private byte[] encoded = identities.encode();
    private @Nullable SaslServer sasl;

    public Logins(Credentials credentials, InetAddress address) {
        this.credentials = credentials;
        String text = address.getHostAddress();
        int zone = text.indexOf('%');
        add(new Id(Schemes.IP, zone < 0 ? text : text.substring(0, zone)));
    }

    public Identities identities() {
        return identities;
    }

    public byte[] encoded() {
        return encoded;
    }

    /** Adds the subject of a certificate that TLS has verified. Returns false if it exceeds the limits. */
    public boolean addCertificate(String subject) {
        return add(new Id(Schemes.X509, subject));
    }

    /** Handles an auth request, and returns whether it succeeded. */
    public boolean authenticate(Request.Auth request) {
        if (request.scheme().equals(Schemes.DIGEST) && request.credentials() != null) {
            String digest = Digests.identityOf(new String(request.credentials(), StandardCharsets.UTF_8));
            return (!isSuper(digest) || add(Schemes.SUPERUSER)) && add(new Id(Schemes.DIGEST, digest));
        }
        // These identities come from the connection, so the request only confirms that there is one.
        return (request.scheme().equals(Schemes.IP) || request.scheme().equals(Schemes.X509))
                && identities.ids().stream().anyMatch(id -> id.scheme().equals(request.scheme()));
    }

    private boolean isSuper(String digest) {
        String expected = credentials.superDigest();
        return expected != null
                && MessageDigest.isEqual(
                        digest.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Handles one step of a SASL exchange. If SASL is off, the reply has no token, and the client continues without a
     * login as it does with ZooKeeper.
     */
    public Reply evaluate(Request.SaslToken request) {
        if (credentials.saslPasswords().isEmpty()) {
            return Reply.of(out -> out.writeBuffer(null));
        }
        try {
            byte[] challenge = step(Objects.requireNonNullElse(request.token(), new byte[0]));
            return Reply.of(out -> out.writeBuffer(challenge));
        } catch (SaslException | RuntimeException e) {
            // The JDK's parser also throws unchecked exceptions for malformed tokens.
            return new Reply(ErrorCode.AUTH_FAILED, out -> out.writeBuffer(null));
        }
    }

    private byte @Nullable [] step(byte[] token) throws SaslException {
        if (sasl == null) {
            sasl = Sasl.createSaslServer("DIGEST-MD5", SASL_PROTOCOL, SASL_SERVER_NAME, null, this::answer);
        }
        SaslServer server = Objects.requireNonNull(sasl, "this JDK lacks DIGEST-MD5");
        byte[] challenge = server.evaluateResponse(token);
        if (server.isComplete() && !add(new Id(Schemes.SASL, server.getAuthorizationID()))) {
            throw new SaslException("the connection has too many identities");
        }
        return challenge;
    }

    private void answer(Callback[] callbacks) throws SaslException {
        String password = null;
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                password = credentials.saslPasswords().get(name.getDefaultName());
                name.setName(name.getDefaultName());
            } else if (callback instanceof PasswordCallback answer) {
                if (password == null) {
                    throw new SaslException("unknown user");
                }
                answer.setPassword(password.toCharArray());
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else if (callback instanceof AuthorizeCallback authorize) {
                // A user may act only under its own name.
                authorize.setAuthorized(authorize.getAuthenticationID().equals(authorize.getAuthorizationID()));
            }
        }
    }

    private boolean add(Id id) {
        Identities more = identities.with(id);
        byte[] bytes = more.encode();
        if (more.ids().size() > IDENTITIES_MAX || bytes.length > BYTES_MAX) {
            return false;
        }
        identities = more;
        encoded = bytes;
        return true;
    }
}
