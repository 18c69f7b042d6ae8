package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.Reply;
import io.zab.zookeeper.internal.wire.Request;
import io.zab.zookeeper.internal.wire.Strings;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.function.Consumer;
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

    private static final int TOKEN_BYTES_MAX = 128 * 1024;
    private static final int REASON_LENGTH_MAX = 300;

    /** The result of one SASL token. It has an identity if the exchange is complete. */
    public record Step(
            byte @Nullable [] challenge,
            @Nullable String identity,
            @Nullable String failure) {}

    private final Credentials credentials;
    private Identities identities = Identities.NONE;
    private byte[] encoded = identities.encode();
    private @Nullable SaslServer sasl;
    private boolean admitted;

    public Logins(Credentials credentials, InetAddress address) {
        this.credentials = credentials;
        String text = address.getHostAddress();
        int zone = text.indexOf('%');
        add(new Id(Schemes.IP, zone < 0 ? text : text.substring(0, zone)));
        if (credentials.policy().skipsAcls()) {
            add(Schemes.SUPERUSER);
        }
    }

    /** Returns whether the client has a login that the node requires, or needs none. */
    public boolean isAdmitted() {
        return admitted || credentials.policy().requiredSchemes().isEmpty();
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
     * Evaluates a SASL token. It changes no identity, so another thread may run it, one call at a time. If SASL is off,
     * the step has no challenge, and the client continues without a login as it does with ZooKeeper.
     */
    public Step evaluate(byte[] token) {
        Credentials.Mechanism kerberos = credentials.kerberos();
        if (kerberos == null && credentials.saslPasswords().isEmpty()) {
            return new Step(null, null, null);
        }
        try {
            if (token.length > TOKEN_BYTES_MAX) {
                throw new SaslException("the token exceeds " + TOKEN_BYTES_MAX + " bytes");
            }
            if (sasl == null) {
                // The protocol names no mechanism, but only DIGEST-MD5 begins with an empty token.
                sasl = kerberos != null
                                && (token.length > 0
                                        || credentials.saslPasswords().isEmpty())
                        ? kerberos.begin()
                        : Sasl.createSaslServer("DIGEST-MD5", SASL_PROTOCOL, SASL_SERVER_NAME, null, this::answer);
            }
            SaslServer server = Objects.requireNonNull(sasl, "this Java runtime lacks the SASL mechanism");
            byte[] challenge = server.evaluateResponse(token);
            return new Step(challenge, server.isComplete() ? server.getAuthorizationID() : null, null);
        } catch (SaslException | RuntimeException e) {
            // The JDK's parser also throws unchecked exceptions for malformed tokens.
            sasl = null;
            String reason = e.toString();
            return new Step(
                    null, null, Strings.printable(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX))));
        }
    }

    /** Adds the identity that a step has proved, and returns its reply. An error ends the connection. */
    public Reply conclude(Step step, Consumer<String> onFailure) {
        if (step.failure() == null && (step.identity() == null || add(new Id(Schemes.SASL, step.identity())))) {
            return Reply.of(out -> out.writeBuffer(step.challenge()));
        }
        onFailure.accept(Objects.requireNonNullElse(step.failure(), "the connection has too many identities"));
        Policy policy = credentials.policy();
        ErrorCode error = policy.keepsFailedSasl() ? ErrorCode.OK : ErrorCode.AUTH_FAILED;
        return new Reply(
                policy.requiredSchemes().contains(Schemes.SASL) ? ErrorCode.LOGIN_REQUIRED : error,
                out -> out.writeBuffer(null));
    }

    private void answer(Callback[] callbacks) throws SaslException {
        String password = null;
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> {
                    password = credentials.saslPasswords().get(name.getDefaultName());
                    name.setName(name.getDefaultName());
                }
                case PasswordCallback answer -> {
                    if (password == null) {
                        throw new SaslException("unknown user");
                    }
                    answer.setPassword(password.toCharArray());
                }
                case RealmCallback realm -> realm.setText(realm.getDefaultText());
                case AuthorizeCallback authorize -> {
                    // A user may act only under its own name.
                    authorize.setAuthorized(authorize.getAuthenticationID().equals(authorize.getAuthorizationID()));
                }
                default -> {}
            }
        }
    }

    private boolean add(Id id) {
        Identities more = identities.with(id);
        if (credentials.policy().superUsers().contains(id)) {
            more = more.with(Schemes.SUPERUSER);
        }
        byte[] bytes = more.encode();
        if (more.ids().size() > IDENTITIES_MAX || bytes.length > BYTES_MAX) {
            return false;
        }
        identities = more;
        encoded = bytes;
        admitted |= credentials.policy().requiredSchemes().contains(id.scheme());
        return true;
    }
}
