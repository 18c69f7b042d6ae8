package io.zab.server.zookeeper;

import io.zab.server.zookeeper.Settings.Setting;
import io.zab.server.zookeeper.monitor.MonitorPorts;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads {@code admin.*} and {@code metricsProvider.*}. Unlike in ZooKeeper, no port is open by default. */
final class MonitorSettings {
    private static final String PROMETHEUS = "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";

    private MonitorSettings() {}

    static MonitorPorts read(Settings settings, List<String> warnings) {
        Setting enabled = settings.nonEmpty("admin.enableServer");
        boolean placed = !settings.matching("admin\\.(serverPort|serverAddress|commandURL)")
                .isEmpty();
        boolean admin = enabled == null ? placed : !enabled.isFalse();
        if (enabled != null && !admin) {
            settings.ignore("admin\\.(forceHttps|needClientAuth|portUnification)")
                    .forEach(key -> warnings.add(key.name() + " has no effect, because the admin server is off"));
        }
        Setting url = admin ? settings.nonEmpty("admin.commandURL") : null;
        if (url != null && !url.value().matches("/[\\w./~-]*")) {
            throw url.invalid("use a path such as /commands");
        }
        Setting provider = settings.nonEmpty("metricsProvider.className");
        boolean metrics = provider != null && provider.value().equals(PROMETHEUS);
        if (provider != null && !metrics) {
            warnings.add("ignoring " + provider.name() + ", because zab has only " + PROMETHEUS);
        }
        Setting jvm = settings.nonEmpty("metricsProvider.exportJvmInfo");
        return new MonitorPorts(
                admin ? address(settings, "admin.serverAddress", "admin.serverPort", 8080) : null,
                url == null ? "/commands" : url.value().replaceFirst("/+$", ""),
                metrics ? address(settings, "metricsProvider.httpHost", "metricsProvider.httpPort", 7000) : null,
                jvm == null || !jvm.isFalse());
    }

    private static @Nullable InetSocketAddress address(Settings settings, String hostKey, String portKey, int absent) {
        Setting setting = settings.nonEmpty(portKey);
        int port = setting == null ? absent : (int) setting.number(-1, ZooConfig.PORT_MAX);
        return port < 0 ? null : InetSocketAddress.createUnresolved(ZooConfig.host(settings.nonEmpty(hostKey)), port);
    }
}
