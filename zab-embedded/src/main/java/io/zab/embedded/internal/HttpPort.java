package io.zab.embedded.internal;

import io.zab.release.Releases;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Function;

/** The operator's port of an application's node or client. It answers probes from the moment that it opens. */
public interface HttpPort {
    /** The port of a process without {@code zab.http.address}. */
    HttpPort NONE = new HttpPort() {
        @Override
        public void serve(Backend backend) {}

        @Override
        public void close() {}
    };

    /** The service that the module zab-http provides. */
    interface Provider {
        /** @throws PropertyException if a setting or the address cannot be used */
        HttpPort open(Values values);
    }

    /** Serves the routes of the node or client that has started. */
    void serve(Backend backend);

    /** Frees the address and ends the threads. Call it after the backend has closed. Idempotent. */
    void close();

    /** Reports the settings that have no effect without an address. An empty address turns off the port of another source. */
    static void checkSettings(Values values) {
        if (values.textOrEmpty(Key.HTTP_ADDRESS).isPresent()
                && values.launcher().isApplication()) {
            return;
        }
        Launcher launcher = values.launcher();
        for (Key key : List.of(
                Key.HTTP_CERT,
                Key.HTTP_KEY,
                Key.HTTP_TOKENS,
                Key.HTTP_ALLOW_PLAINTEXT_TOKENS,
                Key.HTTP_ALLOW_ANONYMOUS,
                Key.RECIPE_NAMES)) {
            boolean ignored = switch (key) {
                // It also applies to ZooKeeper's admin server.
                case HTTP_ALLOW_ANONYMOUS -> launcher != Launcher.ZOOKEEPER && values.flag(key, false);
                case HTTP_ALLOW_PLAINTEXT_TOKENS -> values.flag(key, false);
                // They also apply to Actuator.
                case RECIPE_NAMES -> launcher == Launcher.ZAB && values.has(key);
                default -> values.has(key);
            };
            if (ignored && !values.has(Key.HTTP_ADDRESS)) {
                values.report(key + " needs " + Key.HTTP_ADDRESS + ". Without it, zab serves no HTTP");
            }
        }
    }

    private static Provider provider() {
        Provider provider = ServiceLoader.load(Provider.class, Provider.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new PropertyException(Key.HTTP_ADDRESS
                        + " is set, but io.zab:zab-http is not on the class path."
                        + " Add that dependency, or remove the setting"));
        Releases.requireOne(provider.getClass());
        return provider;
    }

    /** Runs {@code start} with the port that the values ask for, and closes the port if the start fails. */
    static <T> T around(Values values, Function<HttpPort, T> start) {
        HttpPort port = values.has(Key.HTTP_ADDRESS) ? provider().open(values) : NONE;
        try {
            return start.apply(port);
        } catch (Throwable e) {
            port.close();
            throw e;
        }
    }
}
