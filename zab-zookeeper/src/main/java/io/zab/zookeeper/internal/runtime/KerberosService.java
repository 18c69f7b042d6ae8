package io.zab.zookeeper.internal.runtime;

import io.zab.zookeeper.internal.auth.Credentials;
import io.zab.zookeeper.internal.auth.PrincipalNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/** Accepts Kerberos tickets with a keytab. That needs no ticket of its own, so the server never contacts the KDC. */
public final class KerberosService {
    private final Subject subject = new Subject();
    private final String service;
    private final String defaultRealm = defaultRealm();

    /** Throws {@link IllegalArgumentException} unless the keytab has a key for the principal. */
    public KerberosService(String name, Path keytab) {
        if (!name.matches("[^/@\\s]+/[^/@\\s]+(@[^/@\\s]+)" + (defaultRealm.isEmpty() ? "" : "?"))) {
            throw new IllegalArgumentException(
                    "The Kerberos principal is \"" + name + "\". Write it as service/host@REALM");
        }
        if (!Files.isRegularFile(keytab) || !Files.isReadable(keytab)) {
            throw new IllegalArgumentException(
                    "Cannot read the keytab " + keytab + ". Check the path and its permissions");
        }
        KerberosPrincipal principal = new KerberosPrincipal(name);
        KeyTab keys = KeyTab.getInstance(principal, keytab.toFile());
        if (keys.getKeys(principal).length == 0) {
            throw new IllegalArgumentException("The keytab " + keytab + " has no usable key for " + principal
                    + ". List its principals and encryption types with klist -ke");
        }
        subject.getPrincipals().add(principal);
        subject.getPrivateCredentials().add(keys);
        subject.setReadOnly();
        service = name.substring(0, name.indexOf('/'));
    }

    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("anyone").getRealm();
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    public Credentials.Mechanism mechanism(PrincipalNames names) {
        // The JDK would look up a host name. The keytab is bound to the principal, so it accepts no other.
        Callable<SaslServer> create =
                () -> Sasl.createSaslServer("GSSAPI", service, null, null, callbacks -> authorize(callbacks, names));
        return () -> {
            try {
                return Subject.callAs(subject, create);
            } catch (CompletionException e) {
                throw new SaslException("the keytab is unusable", e.getCause());
            }
        };
    }

    /** A client may ask for its own name in any form. Its identity comes from the ticket alone. */
    private void authorize(Callback[] callbacks, PrincipalNames names) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback authorize) {
                String principal = authorize.getAuthenticationID();
                String identity = names.identityOf(principal, defaultRealm);
                List<String> own = List.of(principal, principal.replaceFirst("@[^@]*$", ""), identity);
                authorize.setAuthorized(own.contains(authorize.getAuthorizationID()));
                authorize.setAuthorizedID(identity);
            }
        }
    }
}
