package io.zab.spring;

import static io.zab.spring.NodeOptions.ifSet;
import static io.zab.spring.PropertyException.naming;

import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Creates the TCP transport from {@code zab.transport.*} and {@code zab.tls.*}. */
final class Transports {
    private Transports() {}

    /** Requires an explicit choice of security, so that a forgotten property never results in plaintext links. */
    static void check(ZabProperties.Tls tls, boolean hasTransportBean, List<String> problems) {
        if (!tls.enabled()) {
            return;
        }
        boolean hasKeys = tls.bundle() != null || tls.sharedKey() != null;
        if (hasTransportBean) {
            if (hasKeys) {
                problems.add(keyProperty(tls) + " cannot apply to the application's own Transport bean. Remove the"
                        + " property, or set zab.tls.enabled=false");
            }
        } else if (!hasKeys) {
            problems.add("zab.tls.shared-key or zab.tls.bundle is missing. Set one of them, or set"
                    + " zab.tls.enabled=false for links that are neither encrypted nor authenticated");
        } else if (tls.bundle() != null && tls.sharedKey() != null) {
            problems.add("zab.tls.shared-key and zab.tls.bundle are both set. Use only one of them");
        }
    }

    /** Returns the name of the property that selects the keys. */
    static String keyProperty(ZabProperties.Tls tls) {
        return tls.bundle() != null ? "zab.tls.bundle" : "zab.tls.shared-key";
    }

    static NettyTransport create(ZabProperties properties, @Nullable SslBundles bundles) {
        ZabProperties.Transport options = properties.transport();
        NettyTransport.Builder builder = NettyTransport.builder();
        ifSet(options.bindHost(), builder::bindHost);
        ifSet(options.bindPort(), port -> naming("zab.transport.bind-port", () -> builder.bindPort(port)));
        ifSet(options.threads(), count -> naming("zab.transport.threads", () -> builder.threads(count)));
        ifSet(
                options.queueMax(),
                size -> naming("zab.transport.queue-max", () -> builder.queueBytesMax(size.toBytes())));
        ZabProperties.Tls tls = properties.tls();
        if (tls.enabled()) {
            builder.tls(keys(tls, bundles)).allowPlaintext(tls.allowPlaintext());
        }
        return builder.build();
    }

    private static Tls keys(ZabProperties.Tls tls, @Nullable SslBundles bundles) {
        String bundle = tls.bundle();
        return bundle != null
                ? Tls.context(BundleContext.of(bundle, bundles))
                : Tls.sharedKey(NodeOptions.path("zab.tls.shared-key", Objects.requireNonNull(tls.sharedKey())));
    }
}
