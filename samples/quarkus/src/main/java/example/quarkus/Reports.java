package example.quarkus;

import io.quarkus.logging.Log;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.WorkQueue;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;

/** One instance at a time orders a report, and any instance writes it. */
@ApplicationScoped
class Reports {
    void start(@Observes StartupEvent event, Zab zab) {
        WorkQueue<String> reports = zab.queue("reports", Codec.strings());
        reports.consume(1, report -> Log.infof("Writing the report on %s", report.value()));
        zab.job("order-report", Schedule.every(Duration.ofSeconds(2)))
                .run(_ -> reports.offer("sales").get());
    }

    /** Lets running work finish while the other beans still exist. */
    void stop(@Observes ShutdownEvent event, Zab zab) {
        zab.finishBackgroundWork();
    }
}
