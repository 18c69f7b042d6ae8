package io.zab.server.cli;

import io.zab.server.program.Terminal;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;

/** The {@code quota} command. */
@CommandLine.Command(
        name = "quota",
        description = "Limit the memory of one namespace. The budget command lists the quotas.")
@SuppressWarnings("NullAway.Init") // picocli sets the parameters
final class QuotaCommand extends RecipeCommand {
    @CommandLine.Parameters(
            index = "0",
            paramLabel = "NAMESPACE",
            description = "The namespace, or \":\" for the names without one.")
    private String namespace;

    @CommandLine.Parameters(index = "1", paramLabel = "SIZE", description = "The quota, such as 64MB, or \"none\".")
    private String size;

    QuotaCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        return print(
                change(
                        "POST",
                        "/console/quota?name=" + encoded("namespace", namespace),
                        size.getBytes(StandardCharsets.UTF_8)),
                "");
    }
}
