package example.plain;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;

/** One instance at a time orders a report, and any instance writes it. */
public final class PlainApplication {
    public static void main(String[] args) throws InterruptedException {
        try (Zab zab = Zab.fromEnvironment()) {
            Runtime.getRuntime().addShutdownHook(new Thread(zab::close));

            WorkQueue<String> reports = zab.queue("reports", Codec.strings());
            reports.consume(1, report -> System.out.println("Writing the report on " + report.value()));
            zab.job("order-report", Schedule.every(Duration.ofSeconds(2)))
                    .run(_ -> reports.offer("sales").get());

            // zab's threads do not keep the JVM alive.
            Thread.currentThread().join();
        }
    }
}
