package io.zab.server.cli;

import io.zab.runtime.continuous.Moment;
import io.zab.server.program.Command;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The option {@code --at} of the commands that read a cluster's folder of backups. */
final class MomentOption {
    @CommandLine.Option(
            names = "--at",
            paramLabel = "TIME|ZXID",
            description =
                    "Read a cluster's folder only up to this zxid or time, such as 7:1234 or 2027-01-10T02:00:00Z."
                            + " Default: its end")
    private @Nullable String at;

    Moment moment(Command command) {
        try {
            return at == null ? Moment.END : Moment.parse(at);
        } catch (IllegalArgumentException e) {
            throw command.misused("--at: " + e.getMessage());
        }
    }
}
