package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.TimedOfferCommand;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.process.job.Jobs;
import io.zab.recipes.internal.state.queue.TimedOffers;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** On the leader, releases the {@link TimedOffers} that are due. All methods run under the monitor. */
final class TimedReleases implements StateListener {
    private static final long GAP_MILLIS = 20;
    /** The clocks may be set during a wait. */
    private static final long WAIT_MAX_MILLIS = 1_000;

    private final RecipeNode node;
    private final RecipeProcess process;
    private final TimedOffers offers;
    private final Jobs clock;
    private Scheduler.@Nullable Alarm alarm;
    /** The time that the alarm waits for. It is the minimum while a release is in flight, and the maximum when idle. */
    private long awaited = Long.MAX_VALUE;

    TimedReleases(RecipeNode node) {
        this.node = node;
        this.process = node.process();
        this.offers = node.parts().queues().timedOffers;
        this.clock = node.engine().jobs();
    }

    @Override
    public void afterRecord() {
        if (node.isLeading() && offers.nextTime() < awaited) {
            awaited = offers.nextTime();
            checkAfter(0);
        }
    }

    @Override
    public void onLeading() {
        afterRecord();
    }

    private void checkAfter(long millis) {
        if (alarm != null) {
            alarm.cancel();
        }
        alarm = process.scheduler().after(TimeUnit.MILLISECONDS.toNanos(millis), this::check);
    }

    private void check() {
        awaited = node.isLeading() && !process.isClosed() ? offers.nextTime() : Long.MAX_VALUE;
        if (awaited == Long.MAX_VALUE) {
            clock.releaseClock();
            return;
        }
        OptionalLong now = clock.readClock();
        if (now.isEmpty()) {
            checkAfter(GAP_MILLIS);
        } else if (now.getAsLong() < awaited) {
            checkAfter(Math.min(WAIT_MAX_MILLIS, awaited - now.getAsLong()));
        } else {
            awaited = Long.MIN_VALUE;
            process.host()
                    .propose(
                            Records.encode(new TimedOfferCommand.Release(now.getAsLong())),
                            MountHost.Lane.CONTROL,
                            process.settings().proposeTimeout(),
                            (_, _) -> checkAfter(GAP_MILLIS));
        }
    }
}
