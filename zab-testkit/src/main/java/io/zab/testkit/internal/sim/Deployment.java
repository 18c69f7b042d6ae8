package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.BootId;
import io.zab.message.Recovered;
import io.zab.protocol.IdentitySettings;
import io.zab.protocol.PeerSettings;
import io.zab.testkit.internal.model.Model;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** The id, peer list, feature level and join-only setting that the next process of each machine starts with. */
final class Deployment {
    private final Options options;
    private final Layout layout;
    private final Model model;
    private final int[] levels;
    private final int[] ids;
    /** The ids that two machines have used. */
    private final Set<PeerId> shared = new TreeSet<>();

    private boolean listsUpdated;

    /** Chooses each process's payload limit, in the runs in which the limits differ. */
    private final SplittableRandom payloadLimits;

    private final boolean payloadLimitsDiffer;
    private int starts;

    Deployment(Options options, Model model) {
        this.options = options;
        this.layout = options.layout;
        this.model = model;
        this.levels = new int[layout.size() + 1];
        this.ids = new int[layout.size() + 1];
        this.payloadLimits = Randoms.of(options.seed, "payload limits");
        this.payloadLimitsDiffer = options.membership && options.seed % 8 == 5;
        SplittableRandom random = Randoms.of(options.seed, "levels");
        boolean mixed = random.nextInt(3) == 0;
        for (int machine = 1; machine <= layout.size(); machine++) {
            boolean old = mixed && machine <= layout.founders() && random.nextInt(3) > 0;
            levels[machine] = options.membership && !old ? 2 : 1;
            ids[machine] = machine;
        }
    }

    PeerSettings settings(int machine, BootId boot, Recovered found) {
        if (model.voterSets().everChanged() && found.configurations().isEmpty() && machine <= layout.founders()) {
            // An empty directory with the founding list could bootstrap a second cluster (guard 6 of rule M7).
            updateLists();
        }
        // An observer that takes a spare's id must not list it, or it would listen.
        boolean full = machine <= layout.listening()
                ? listsUpdated || machine > layout.founders()
                : listsUpdated && ids[machine] > layout.listening();
        return new PeerSettings(
                PeerId.of(ids[machine]),
                Layout.upTo(full ? layout.listening() : layout.founders()),
                options.priorityOf(ids[machine]),
                boot,
                Long.BYTES + options.payloadMax + (payloadLimitsDiffer ? ++starts + payloadLimits.nextInt(4) : 0),
                options.timings,
                options.limits,
                levels[machine],
                new IdentitySettings(isJoinOnly(machine), null, Duration.ZERO));
    }

    /** A founder must take part in the bootstrap, so it becomes join-only afterwards. */
    private boolean isJoinOnly(int machine) {
        return options.membership
                && options.seed % 3 == 0
                && (machine > layout.founders() || model.committed().sealed());
    }

    /** Puts all listening peers into every list. That requires level 2. */
    void updateLists() {
        listsUpdated = true;
        Arrays.fill(levels, 2);
    }

    /** Whether a founder may still run at level 1. */
    boolean allowsLevelOne() {
        return !listsUpdated;
    }

    int level(int machine) {
        return levels[machine];
    }

    void setLevel(int machine, int level) {
        levels[machine] = level;
    }

    /** Whether the machine uses the id of another machine. */
    boolean collides(int machine) {
        return ids[machine] != machine;
    }

    void setId(int machine, int id) {
        ids[machine] = id;
        if (id != machine) {
            shared.add(PeerId.of(id));
        }
    }

    /** Whether two machines have used this id, so that one may supersede the other. */
    boolean wasShared(PeerId id) {
        return shared.contains(id);
    }
}
