package io.zab.benchmarks.clients;

import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.cluster.ServerKey;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.recipes.CoordinationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Three servers, each in its own JVM. */
public final class Servers implements AutoCloseable {
    private final List<ChildJvm> jvms = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final String certificate;

    public Servers(Path directory, boolean tls) throws Exception {
        certificate = tls ? ServerKey.create(directory, List.of(Loopback.HOST)).toString() : "";
        String peers = ZabMember.freePeers();
        try {
            for (String id : List.of("1", "2", "3")) {
                jvms.add(new ChildJvm(List.of("-Xmx1g"), Servers.class, List.of(id, peers, directory.toString())));
            }
            for (ChildJvm jvm : jvms) {
                ports.add(Integer.valueOf(jvm.receive(Waits.LIMIT)));
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    /** Returns the client ports, beginning with the leader's. */
    public List<Integer> portsFromLeader() throws Exception {
        List<Integer> rotated = new ArrayList<>(ports);
        Collections.rotate(rotated, -jvms.indexOf(leader()));
        return rotated;
    }

    Balancer newBalancer() throws IOException {
        return new Balancer(ports);
    }

    /** Returns the file that clients trust, or an empty string without TLS. */
    String certificate() {
        return certificate;
    }

    ChildJvm leader() throws Exception {
        return Waits.untilPresent("a server leads", () -> {
            for (ChildJvm jvm : jvms) {
                if (ask(jvm, "leads").equals("true")) {
                    return Optional.of(jvm);
                }
            }
            return Optional.empty();
        });
    }

    long appliedZxid() throws Exception {
        return Long.parseLong(ask(leader(), "zxid"));
    }

    /** Returns the mean CPU time of the servers' JVMs so far. */
    long cpuNanos() {
        return jvms.stream()
                        .mapToLong(jvm -> ProcessHandle.of(jvm.pid())
                                .flatMap(process -> process.info().totalCpuDuration())
                                .orElseThrow()
                                .toNanos())
                        .sum()
                / jvms.size();
    }

    static String ask(ChildJvm jvm, String request) throws Exception {
        jvm.send(request);
        return jvm.receive(Waits.LIMIT);
    }

    @Override
    public void close() {
        jvms.forEach(ChildJvm::close);
    }

    /** Runs one server. It takes its id, the peers and the directory, and replies with its client port. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[2]);
        ZabMember member =
                new ZabMember(Integer.parseInt(arguments[0]), arguments[1], directory, CoordinationOptions.defaults());
        ChildJvm.listenToParent(request -> ChildJvm.reply(
                request.equals("leads")
                        ? String.valueOf(member.isLeader())
                        : String.valueOf(member.node().status().appliedZxid().value())));
        SSLContext tls = ServerKey.load(directory);
        member.node().awaitMountsActive(Waits.LIMIT);
        ChildJvm.reply(String.valueOf(ClientAccess.open(member, tls).address().getPort()));
        Thread.currentThread().join();
    }
}
