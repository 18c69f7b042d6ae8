package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.Id;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rules of each authentication scheme. They depend on no setting, so every node applies them alike. */
public final class Schemes {
    public static final String WORLD = "world";
    /** In a request's ACL, stands for all of the caller's logins. */
    public static final String AUTH = "auth";

    public static final String DIGEST = "digest";
    public static final String IP = "ip";
    public static final String X509 = "x509";
    public static final String SASL = "sasl";
    /** An identity of this scheme passes every check. An ACL cannot name it. */
    public static final String SUPER = "super";

    public static final Id ANYONE = new Id(WORLD, "anyone");

    static final Id SUPERUSER = new Id(SUPER, "");
    /** As in ZooKeeper, this user matches every SASL entry. */
    static final Id SASL_SUPER = new Id(SASL, SUPER);

    private static final Pattern PRINCIPAL = Pattern.compile("[^/@]*+(/[^/@]*+)?@[^/@]*+");

    private Schemes() {}

    /** Returns whether an ACL may name this identity. */
    public static boolean isValid(Id entry) {
        String id = entry.id();
        return switch (entry.scheme()) {
            case WORLD -> entry.equals(ANYONE);
            case DIGEST -> isDigest(id);
            case IP -> IpRange.parse(id) != null;
            case X509 -> id.isEmpty() || id.indexOf('=') > 0;
            case SASL -> id.indexOf('@') < 0 || PRINCIPAL.matcher(id).matches();
            default -> false;
        };
    }

    /** Returns whether the client proved this identity. An address is no proof. */
    static boolean isLogin(Id identity) {
        return switch (identity.scheme()) {
            case DIGEST, X509, SASL -> true;
            default -> false;
        };
    }

    /** A digest has a user, a colon and a hash. As in ZooKeeper, colons at its end do not count. */
    private static boolean isDigest(String id) {
        int end = id.length();
        while (end > 0 && id.charAt(end - 1) == ':') {
            end--;
        }
        int colon = id.lastIndexOf(':', end - 1);
        return colon >= 0 && colon == id.indexOf(':');
    }

    /** Returns null unless the identity is a valid address or range. */
    static @Nullable IpRange rangeOf(Id id) {
        return id.scheme().equals(IP) ? IpRange.parse(id.id()) : null;
    }

    /** Returns the identity without a digest's hash. */
    public static String userOf(Id identity) {
        int colon = identity.scheme().equals(DIGEST) ? identity.id().indexOf(':') : -1;
        return colon < 0 ? identity.id() : identity.id().substring(0, colon);
    }
}
