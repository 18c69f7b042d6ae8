package io.zab.examples.docs;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;

public class FirstService {
    void main(String[] args) throws Exception {
        try (Zab zab = Zab.standalone(Path.of("zab-data"))) {
            // One holder at a time. Pass the fencing token to the resource that you protect.
            try (Hold hold = zab.lock("billing").acquireBlocking()) {
                IO.println("billing with token " + hold.token());
            }

            // A message is acknowledged when the handler returns, and retried if it throws.
            WorkQueue<String> mails = zab.queue("mails", Codec.strings());
            mails.consume(4, mail -> IO.println("sending " + mail.value()));

            // Each occurrence starts once in the cluster.
            zab.job("report", Schedule.every(Duration.ofSeconds(1)))
                    .run(run -> mails.offer("report of " + run.scheduledTime()).get());

            System.in.read(); // On Enter, Ctrl-C or SIGTERM, running work finishes first.
        }
    }
}
