package io.zab.recipes.internal.process;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.Announce;
import io.zab.recipes.internal.format.command.AnnounceOrigin;
import io.zab.recipes.internal.format.command.Records;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Announces this process's application in each session, as soon as mount version 4 is active. */
final class Announcer implements StateListener {
    private final RecipeProcess process;
    private long announcedSession;
    private int announcedVersion;

    Announcer(RecipeProcess process) {
        this.process = process;
    }

    /** Returns whether the session's claims may be sent. If not, they are flushed after the announcement. */
    boolean announce(long session) {
        if (!isMissing(session)) {
            return true;
        }
        int version = process.host().activeVersion();
        if (announcedSession != session || announcedVersion != version) {
            announcedVersion = version;
            announcedSession = session;
            var announce = new Announce(session, process.application());
            byte[] record = Records.encode(new AnnounceOrigin(announce, Objects.requireNonNull(process.origin())));
            process.outbox().send(record, failure -> {
                if (failure == null) {
                    process.views()
                            .fetch(new Query.NamespaceConflict(session, process.application()), Announcer::logConflict);
                    process.claims().flush();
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
        return process.application().isNamed()
                && process.isActive(Feature.LAPSING_OWNERS)
                && !process.views().isAnnounced(session);
    }

    /** Covers a session that is older than the active version. */
    @Override
    public void afterRecord() {
        if (process.application().isNamed()
                && announcedVersion != process.host().activeVersion()) {
            Lease lease = process.session().usableLease();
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
