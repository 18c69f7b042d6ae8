package io.zab.protocol.control;

import static io.zab.protocol.control.ResizerTest.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Voter 1 is the first to restart with a higher payload limit, in a cluster that has had observer 9. */
class HoldPolicyTest extends IgnoredEffects implements MachineView {
    private static final int LIMIT = 1 << 20;
    private static final long RECONNECT_NANOS = 3_000_000_000L;
    private static final MountVersion FORMAT = MountVersion.RECORD_FORMAT;
    private static final ControlSettings.Mounted RECORD =
            new ControlSettings.Mounted(new MountVersion(1, "shop", 1), new MountVersion(1, "shop", 1), true);

    private final List<Announcement> announced = new ArrayList<>();
    private Control control;
    private String missing;

    @Test
    void voterWithoutMemoryForAnObserverIsNotReadyBeforeThatReconnects() {
        start(4);
        assertThat(problemAt(0, status(false))).contains("waiting for the observers");
        assertThat(problemAt(1, status(true))).contains("waiting for the observers");
        assertThat(problemAt(RECONNECT_NANOS, status(true, 9))).contains("0 of 1 observers");
    }

    @Test
    void voterStopsWaitingForAnObserverThatIsGone() {
        start(4);
        assertThat(problemAt(RECONNECT_NANOS, status(true))).isNull();
    }

    @Test
    void voterWithMemoryForEveryPastObserverDoesNotWait() {
        start(5);
        assertThat(problemAt(0, status(true))).isNull();
    }

    @Test
    void heldVersionIsNotAnnouncedWhileAnotherMountIsBeingActivated() {
        MountVersion zabs = new MountVersion(300, "held", 2);
        MountVersion added = new MountVersion(1, "added", 1);
        start(5, new ControlSettings.Mounted(zabs, zabs), new ControlSettings.Mounted(added, added));
        control.activated(new MountVersion(300, "held", 1));

        assertThat(problemAt(0, status(true))).isNull();

        assertThat(announced).contains(new Announcement.Runs(added)).doesNotContain(new Announcement.Runs(zabs));
    }

    @Test
    void callerThatNeedsOnlyTheActiveVersionRequestsNoNewerOne() {
        MountVersion newest = new MountVersion(1, "own", 3);
        start(5, new ControlSettings.Mounted(newest, new MountVersion(1, "own", 1)));
        control.activated(new MountVersion(1, "own", 2));

        control.needVersion(1, 2);
        assertThat(problemAt(0, status(true))).isNull();
        assertThat(announced).doesNotContain(new Announcement.Request(newest));

        control.needVersion(1, 3);
        assertThat(problemAt(1, status(true))).isNull();
        assertThat(announced).contains(new Announcement.Request(newest));
    }

    @Test
    void formatOfAnActiveRecordIsHeldForAnAbsentObserver() {
        start(5, RECORD);
        control.activated(RECORD.own());

        assertThat(problemAt(0, status(true))).isNull();

        assertThat(announced).doesNotContain(new Announcement.Runs(FORMAT));
        assertThat(control.describeHold(FORMAT.id())).contains("the records' command format", "has had observers");
    }

    @Test
    void formatOfTheFirstRecordIsHeldOnlyOnceAnOlderObserverHasReplied() {
        start(5, RECORD);
        assertThat(problemAt(0, status(true, 9))).isNull();
        assertThat(announced).contains(new Announcement.Runs(FORMAT));

        MountVersion unknown = new MountVersion(FORMAT.id(), FORMAT.name(), MountVersion.SKIPS);
        control.announced(PeerId.of(9), new Announcement.Reply(unknown, List.of()));
        assertThat(problemAt(1, status(true))).isNull();

        assertThat(control.describeHold(FORMAT.id())).contains("has had observers");
    }

    @Test
    void startDoesNotWaitForTheFormat() {
        start(5, RECORD);
        assertThat(missing).contains("mount 1");

        control.activated(RECORD.own());

        assertThat(missing).isNull();
    }

    @Override
    public void mountsPending(String reason) {
        missing = reason;
    }

    @Override
    public void announce(Announcement announcement) {
        announced.add(announcement);
    }

    private void start(int followersMax, ControlSettings.Mounted... mounts) {
        var settings = new ControlSettings(
                PeerId.of(1), ids(1, 2, 3), false, 2, List.of(mounts), 16 * LIMIT, RECONNECT_NANOS, null, followersMax);
        control = new Control(settings, this, new ListHistory(settings.listed()), this, status(false), 0);
        control.linkUp(PeerId.of(2), 1, settings.listed());
        control.registered(PeerId.of(9));
    }

    private String problemAt(long now, PeerStatus status) {
        control.tick(status, now);
        control.endOfInput(LIMIT);
        return control.settingsProblem();
    }

    private static PeerStatus status(boolean ready, int... observers) {
        Zxid at = Zxid.of(1, 1);
        PeerMembers members = new PeerMembers(ids(1, 2, 3), ids(), ids(observers), 2);
        return new PeerStatus(
                Role.FOLLOWING,
                PeerId.of(2),
                1,
                ready,
                1,
                at,
                at,
                at,
                at,
                ready,
                true,
                true,
                null,
                0,
                0,
                List.of(),
                null,
                members);
    }

    @Override
    public MachineKind kind() {
        return MachineKind.APP;
    }

    @Override
    public MachineKind kindOf(PeerId peer) {
        return null;
    }

    @Override
    public boolean isUsed() {
        return false;
    }

    @Override
    public boolean isSkipped() {
        return false;
    }

    @Override
    public boolean isIncomplete() {
        return false;
    }
}
