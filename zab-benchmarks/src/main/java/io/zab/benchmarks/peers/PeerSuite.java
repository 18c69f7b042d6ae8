package io.zab.benchmarks.peers;

import io.zab.benchmarks.Report;
import io.zab.benchmarks.clients.Servers;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compares zab with one peer. A failure ends the comparison, because it may have left messages or holds behind. */
record PeerSuite(
        Peer peer,
        Path rabbitmq,
        WarmUp warmUp,
        Timing firstMinute,
        int starts,
        Timing timing,
        int repetitions,
        int backlog,
        Runner runner,
        Report report) {
    private interface Measurement {
        Sample run(PeerRow row, Timing timing) throws Exception;
    }

    private record Side(String name, Measurement measurement) {}

    /** Each first minute has new clusters. The last pair stays up for all other rows. */
    void run(List<PeerRow> rows, DataDirectory data) throws Exception {
        boolean cold = rows.contains(PeerRow.FIRST_MINUTE);
        List<Sample> own = new ArrayList<>();
        List<Sample> other = new ArrayList<>();
        for (int left = cold ? starts : 1; left > 0; left--) {
            boolean last = left == 1;
            data.inSubdirectory(home -> {
                try (Daemons daemons = new Daemons(home)) {
                    List<Integer> ports = peer.start(daemons, home, rabbitmq);
                    Side theirs = new Side(peer.title, (row, length) -> row.measurePeer(ports, backlog, length));
                    // The peer goes first, because zab's compilers would still be busy in its minute.
                    if (cold) {
                        other.add(measure(PeerRow.FIRST_MINUTE, theirs, firstMinute));
                    }
                    try (Servers servers = new Servers(home, false)) {
                        Side ours = new Side(
                                "zab", (row, length) -> row.measureZab(servers.portsFromLeader(), backlog, length));
                        if (cold) {
                            own.add(measure(PeerRow.FIRST_MINUTE, ours, firstMinute));
                        }
                        if (last) {
                            report.add(PeerRow.FIRST_MINUTE.label, own, other);
                            compareWarm(rows, ours, theirs);
                        }
                        return true;
                    }
                }
            });
        }
    }

    private void compareWarm(List<PeerRow> rows, Side ours, Side theirs) throws Exception {
        for (PeerRow row :
                rows.stream().filter(each -> each != PeerRow.FIRST_MINUTE).toList()) {
            for (Side side : List.of(ours, theirs)) {
                warmUp.run(
                        row.label + "; " + side.name,
                        turn -> side.measurement.run(row, turn).rate());
            }
            List<Sample> own = new ArrayList<>();
            List<Sample> other = new ArrayList<>();
            for (var turn : Runner.turns(List.of(row), _ -> List.of(ours, theirs), repetitions)) {
                (turn.system().equals(ours) ? own : other).add(measure(row, turn.system(), timing));
            }
            report.add(row.label, own, other);
        }
    }

    private Sample measure(PeerRow row, Side side, Timing length) throws Exception {
        System.gc(); // The previous measurement's garbage must not count against this one.
        Sample sample = side.measurement.run(row, length);
        runner.log(row.label + "; " + side.name, Figures.number(sample.rate()) + " per second");
        return sample;
    }
}
