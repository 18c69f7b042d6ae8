package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Origin;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The application that each job belongs to: the first with a name that ran it. It stays until the job is removed, or
 * until it {@linkplain #mayLapse lapses}.
 */
final class JobOwners {
    final Table<String, Application> rows = new Table<String, Application>(
                    Codec.strings(),
                    Codec.records(Application.class),
                    (job, owner) -> 2L * job.length() + owner.charge())
            .optional();
    /** An owner has no row here until it has run the job under mount version 4. */
    final Table<String, Origin> origins = new Table<String, Origin>(
                    Codec.strings(), Codec.records(Origin.class), (_, _) -> 0)
            .since(Feature.LAPSING_OWNERS.version());

    private final ReplicatedState state;

    JobOwners(ReplicatedState state) {
        this.state = state;
    }

    Application ownerOf(String job) {
        return Objects.requireNonNullElse(rows.get(job), Application.UNNAMED);
    }

    /** Like {@link #check}, but admits the claimant if the owner may lapse and has no session. */
    @Nullable
    Refusal checkJoin(String job, Application claimant, @Nullable Origin origin, boolean knownSchedule) {
        Refusal refusal = check(job, claimant, knownSchedule);
        if (refusal == null || !mayLapse(job, origin)) {
            return refusal;
        }
        return state.applications().hasSession(ownerOf(job), job)
                ? Refusal.conflict(refusal.message() + ", or stop its instances")
                : null;
    }

    /**
     * Checks that an application may run a job. One without a name may be an older instance of the owner, so it is refused
     * only if it would redefine the job.
     */
    @Nullable
    Refusal check(String job, Application claimant, boolean knownSchedule) {
        Application owner = rows.get(job);
        if (owner == null || !owner.isNamed() || (claimant.isNamed() ? claimant.isSameAs(owner) : knownSchedule)) {
            return null;
        }
        return Refusal.conflict(JobRow.named(job) + " belongs to " + owner.describe() + ", and " + claimant.describe()
                + " claims it too. Give the job another name, or set zab.namespace. If the application was renamed,"
                + " set zab.former-application to " + Checks.quote(owner.name()));
    }

    /** Records a claim that has passed {@link #check}. An instance with the former name does not undo a renaming. */
    void claim(String job, Application claimant) {
        Application owner = rows.get(job);
        if (owner != null && !owner.isNamed()) {
            return;
        }
        if (claimant.isNamed()
                && (owner == null
                        || owner.name().equals(claimant.name())
                        || owner.name().equals(claimant.formerName()))) {
            rows.put(job, claimant);
        }
    }

    /** Leaves a job open to every application until it is removed. Its row has no name. */
    void share(String job) {
        rows.put(job, Application.UNNAMED);
    }

    void recordOrigin(String job, Application claimant, @Nullable Origin origin) {
        Application owner = rows.get(job);
        if (origin != null && owner != null && owner.name().equals(claimant.name())) {
            origins.put(job, origin);
        }
    }

    /**
     * Returns whether the owner loses the job once it has no session, because the user never chose its name. If that is
     * unknown, the owner is assumed to be configured like the claimant.
     */
    boolean mayLapse(String job, @Nullable Origin ofClaimant) {
        Origin recorded = origins.get(job);
        Origin origin = recorded != null ? recorded : ofClaimant;
        return state.has(Feature.LAPSING_OWNERS) && origin != null && !origin.chosen();
    }

    void remove(String job) {
        rows.remove(job);
        origins.remove(job);
    }
}
