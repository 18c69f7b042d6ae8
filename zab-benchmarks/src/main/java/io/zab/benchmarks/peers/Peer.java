package io.zab.benchmarks.peers;

import io.zab.benchmarks.support.Daemons;
import java.nio.file.Path;
import java.util.List;

/** A system from Debian's packages that zab is compared with. */
enum Peer {
    RABBITMQ("RabbitMQ", "rabbitmq-server", RabbitServers.PROGRAM),
    ETCD("etcd", "etcd-server", EtcdServers.PROGRAM);

    final String title;
    final String debianPackage;
    final String program;

    Peer(String title, String debianPackage, String program) {
        this.title = title;
        this.debianPackage = debianPackage;
        this.program = program;
    }

    /** Starts three servers, and returns their client ports. */
    List<Integer> start(Daemons daemons, Path directory) throws Exception {
        return switch (this) {
            case RABBITMQ -> RabbitServers.start(daemons, directory);
            case ETCD -> EtcdServers.start(daemons);
        };
    }
}
