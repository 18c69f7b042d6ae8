package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.job.Schedule;
import io.zab.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The node program of {@link JobProcessTest}. Its arguments are its id, the peers, its directory and the error of its
 * wall clock. Each line of its input is a new error.
 *
 * <p>It prints a line at the start of each run and whenever it finds the run valid: the kind, the occurrence, the
 * token, the true time and the host's monotonic clock.
 */
final class JobNode extends Clock {
    private volatile Duration error;

    private JobNode(Duration error) {
        this.error = error;
    }

    public static void main(String[] arguments) throws IOException {
        PrintStream events = System.out;
        System.setOut(System.err);
        JobNode clock = new JobNode(Duration.parse(arguments[3]));
        Coordination zab = Coordination.create(CoordinationOptions.defaults().clock(clock));
        try (ZabNode node = ZabNode.builder()
                .id(Integer.parseInt(arguments[0]))
                .peers(arguments[1])
                .dataDir(Path.of(arguments[2]))
                .transport(NettyTransport.plaintext())
                .timeouts(new Timeouts(Duration.ofMillis(50), Duration.ofMillis(500), Duration.ofMillis(450)))
                .mount(zab.mount())
                .start()) {
            zab.job("job", Schedule.every(Duration.ofMillis(200))).run(run -> {
                String ids = " " + run.scheduledTime().toEpochMilli() + " " + run.token() + " ";
                events.print("START" + ids + System.currentTimeMillis() + " 0\n");
                for (int step = 0; step < 10; step++) {
                    long before = System.nanoTime();
                    if (run.isValid()) {
                        events.print("VALID" + ids + "0 " + before + "\n");
                    }
                    Thread.sleep(10); // The task's work.
                }
            });
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                clock.error = Duration.parse(line);
            }
            System.err.println("Closing " + node.status());
        }
    }

    @Override
    public Instant instant() {
        return Instant.now().plus(error);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException("The recipes use no zone");
    }
}
