package io.zab.micrometer;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.LossCause;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.remote.RemoteHost;
import java.util.Locale;

/** The meters of a process's session, and of a client's links. */
final class SessionMeters {
    private SessionMeters() {}

    static void bind(Meters meters, Coordination recipes) {
        RecipeProcess process = Engine.of(recipes).process();
        for (LossCause cause : LossCause.values()) {
            meters.total(
                    "zab.recipes.sessions.lost",
                    "Sessions that this process has lost, by cause",
                    process.session(),
                    session -> session.losses(cause),
                    "cause",
                    cause.name().toLowerCase(Locale.ROOT));
        }
        if (process.host() instanceof RemoteHost client) {
            meters.gauge(
                    "zab.link.connected",
                    "1 if this client's server answers and has a quorum",
                    () -> client.health().answering() ? 1 : 0);
            meters.gauge(
                    "zab.link.standby",
                    "1 if this client has a standby connection to another server",
                    () -> client.health().standby() ? 1 : 0);
            meters.total(
                    "zab.link.connects",
                    "Times that this client has begun to use a server",
                    client,
                    each -> each.health().attachments());
        }
    }
}
