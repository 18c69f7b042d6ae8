package io.zab.benchmarks.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.voter.Bookings.Times;
import io.zab.benchmarks.voter.Bookings.Way;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class RecordCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "--systems=zookeeper, Name zab or zab-tls",
        "'--systems=zab,ratis', Name zab or zab-tls",
        "'--systems=zab,jgroups,jgroups-nodelay', one setting each",
        "--entries=0, --entries is 0",
        "--rows=w2, --rows"
    })
    void rejectsBadOptionsWithAReason(String options, String reason) {
        assertThat(run(options)).isEqualTo(2);
        assertThat(err.toString()).contains(reason);
    }

    @Test
    void weighsEachNodeByItsWritesAndComparesWithTheFastestPeer() {
        RecordRow row = RecordRow.ONE_KEY_W21;
        List<Times> updates = List.of(new Times(600, 600, 2, 3), new Times(300, 300, 4, 5), new Times(100, 100, 6, 9));
        RecordTables tables = new RecordTables();

        tables.add(List.of(
                new Measurement(row, Way.UPDATE, updates),
                new Measurement(row, Way.COMMAND, List.of(new Times(2_000, 2_000, 1.5, 2))),
                new Measurement(row, Way.RAFT_COMMAND, List.of(new Times(1_250, 1_250, 1, 1))),
                new Measurement(row, Way.SHARED_SESSION, List.of(new Times(100, 100, 1, 1))),
                new Measurement(row, Way.OWN_SESSIONS, List.of(new Times(250, 250, 1, 1)))));

        assertThat(tables.markdown())
                .contains(
                        "one key | 3 | 1.5 | 2 | 2; 4; 6 | 2 | 9 | 2 |",
                        "one key | 1,000 | 2,000 | 1,250 | 100 | 250 | 0.80 |");
    }

    @Test
    @Tag("long")
    void measuresEachKindOfLoadOnThreeProcesses() {
        int status = run("--rows=follower-w1,each-w21,random,waiters,each-scan,large --entries=1500 --seconds=0.2"
                + " --warmup=0.1 --repetitions=1 --jvm-option=-XX:TieredStopAtLevel=1 --dir=target/smoke-record");

        assertThat(status).as(err.toString()).isZero();
        assertThat(out.toString().lines())
                .filteredOn(line -> line.matches("\\| \\d.*"))
                .hasSize(7)
                .last()
                .asString()
                .startsWith("| 21 callers at each node | ");
        assertThat(out.toString()).contains("| Commands | JGroups-raft | ZooKeeper");
    }

    private int run(String options) {
        return new CommandLine(new RecordCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(options.split(" "));
    }
}
