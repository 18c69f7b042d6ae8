package io.zab.server.cli;

import io.zab.server.program.Terminal;
import picocli.CommandLine;

/** The {@code start} command. It has its own name because {@code node} without options means a standalone node. */
@CommandLine.Command(
        name = "start",
        description = "Run one node of a cluster, with the settings of --config FILE or of ZAB_* variables.",
        footer = {
            "",
            "A voter needs zab.peers, zab.data-dir, zab.http.address and zab.tls.shared-key.",
            "As variables, they are ZAB_PEERS, ZAB_DATA_DIR, ZAB_HTTP_ADDRESS and ZAB_TLS_SHARED_KEY."
        })
final class StartCommand extends NodeCommand {
    StartCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    String defaultName() {
        return "default";
    }

    @Override
    int serve() throws Exception {
        sources.requestEnvironment();
        return super.serve();
    }
}
