package io.zab.recipes.internal.process;

import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.Announce;
import io.zab.recipes.internal.format.command.AnnounceOrigin;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.state.Applications;
import io.zab.recipes.internal.state.NameOrigins;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces this node's application in each session, as soon as mount version 3 is active. */
final class Announcer implements StateListener {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    private final RecipeClient client;
    private long announcedSession;
    private int announcedVersion;

    Announcer(RecipeClient client) {
        this.client = client;
    }

    /** Returns whether the session's claims may be sent. If not, they are flushed after the announcement. */
    boolean announce(long session) {
        
        if (!isMissing(session)) {
            return true;
        }
        int version = client.host().activeVersion();
        if (announcedSession != session || announcedVersion != version) {
            announcedVersion = version;
            announcedSession = session;
            var announce = new Announce(session, client.application());
            byte[] record = client.isActive(Feature.LAPSING_OWNERS)
                    ? Records.encode(new AnnounceOrigin(announce, Objects.requireNonNull(client.origin())))
                    : Records.encode(announce);
            client.outbox().send(record, failure -> {
                if (failure == null) {
                    client.views()
                            .fetch(new Query.NamespaceConflict(session, client.application()), Announcer::logConflict);
                    client.claims().flush();
                }
            });
        }
        return false;
    }

    private static void logConflict(@Nullable Object result, @Nullable Throwable failure) {
        Refusal refusal = result instanceof Answer answer ? answer.refusal() : null;
        if (refusal != null) {
            LOG.error("This node gets no locks, messages, work or jobs for now: {}", refusal.message());
        }
    }

    /** Returns whether the session needs an announcement that has not been applied. */
    boolean isMissing(long session) {
        return client.application().isNamed()
                && client.isActive(Feature.APPLICATIONS)
                && !client.views().isAnnounced(session, client.isActive(Feature.LAPSING_OWNERS));
    }

    /** Covers a session that is older than the active version. */
    @Override
    public void afterRecord() {
        if (client.application().isNamed() && announcedVersion != client.host().activeVersion()) {
            Lease lease = client.session().usableLease();
            if (lease != null) {
                announce(lease.session());
            }
        }
    }

    @Override
    public void afterRestore() {
        afterRecord();
    }
}
