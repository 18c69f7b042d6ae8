package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The {@code job} command and its subcommands. */
@CommandLine.Command(name = "job", description = "Read and control the scheduled jobs that your service's nodes run.")
final class JobCommand extends CommandGroup {
    private static final String[] COLUMNS = {"job", "schedule", "paused", "runningOn", "next", "last", "outcome"};

    private JobCommand() {}

    static CommandLine create(Terminal terminal) {
        CommandLine job = new CommandLine(new JobCommand())
                .addSubcommand(new ListAll(terminal))
                .addSubcommand(new Status(terminal))
                .addSubcommand(new Release(terminal));
        add(job, "trigger", "Ask for one extra run.", new Control(terminal, "/trigger"));
        add(job, "pause", "Start no further occurrences.", new Control(terminal, "/pause"));
        add(job, "resume", "Continue with the next occurrence.", new Control(terminal, "/resume"));
        return job.addSubcommand(new Remove(terminal));
    }

    private static void add(CommandLine job, String name, String description, Control control) {
        CommandLine command = new CommandLine(control).setCommandName(name);
        command.getCommandSpec().usageMessage().description(description);
        job.addSubcommand(name, command);
    }

    @CommandLine.Command(
            name = "list",
            description = "List the jobs: name, schedule, paused, running node, next time, last time and its outcome.")
    private static final class ListAll extends RecipeCommand {
        @CommandLine.Mixin
        private final FilterOption filter = new FilterOption();

        @CommandLine.Option(names = "--failures", description = "Also print why each last run failed.")
        private boolean failures;

        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            String[] columns = failures
                    ? Stream.concat(Stream.of(COLUMNS), Stream.of("failure")).toArray(String[]::new)
                    : COLUMNS;
            return printAll(readAll("/jobs" + filter.query(), "jobs"), "jobs", columns);
        }
    }

    private abstract static class OnJob extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "NAME", description = "The job's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        String name;

        OnJob(Terminal terminal) {
            super(terminal);
        }

        final String path() {
            return "/jobs/" + encoded("job name", name);
        }
    }

    @CommandLine.Command(
            name = "status",
            description = "Print one job as list does, why its last run failed, and the running token.")
    private static final class Status extends OnJob {
        Status(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get(path());
            if (!json) {
                String[] columns = Stream.concat(Stream.of(COLUMNS), Stream.of("failure", "token"))
                        .toArray(String[]::new);
                new Table(terminal, columns).print(List.of(answer.json()));
            }
            return print(answer, "");
        }
    }

    @CommandLine.Command(
            name = "release",
            description =
                    "End the run with this token and interrupt its task. The next run begins only when this one is no longer valid.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    private static final class Release extends OnJob {
        @CommandLine.Mixin
        private final Confirmation confirmation = new Confirmation();

        @CommandLine.Parameters(index = "1", paramLabel = "TOKEN", description = "The token, from job status.")
        private long token;

        Release(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            confirmation.ask("End run " + token + " of job " + name + ", and interrupt its task?");
            Answer answer = change("DELETE", path() + "/runs/" + inRange("TOKEN", token, 1, Long.MAX_VALUE), NO_BODY);
            if (!Boolean.TRUE.equals(answer.json().get("released"))) {
                throw new CommandFailed(
                        ExitStatus.FAILED, "No run has the token " + token + ". It may have ended; see job status");
            }
            return print(answer, "");
        }
    }

    @CommandLine.Command(name = "remove", description = "Delete a job that no node runs any more.")
    private static final class Remove extends OnJob {
        @CommandLine.Mixin
        private final Confirmation confirmation = new Confirmation();

        Remove(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            confirmation.ask("Delete job " + name + " and its record of runs?");
            return print(change("DELETE", path(), NO_BODY), "");
        }
    }

    private static final class Control extends OnJob {

        private final String suffix;

        Control(Terminal terminal, String suffix) {
            super(terminal);

            this.suffix = suffix;
        }

        @Override
        protected int run() throws Exception {
            return print(change("POST", path() + suffix, NO_BODY), "");
        }
    }
}
