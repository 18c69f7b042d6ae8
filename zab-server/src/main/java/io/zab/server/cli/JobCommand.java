package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.CommandGroup;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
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
        add(job, "trigger", "Ask for one extra run.", new Control(terminal, "POST", "/trigger"));
        add(job, "pause", "Start no further occurrences.", new Control(terminal, "POST", "/pause"));
        add(job, "resume", "Continue with the next occurrence.", new Control(terminal, "POST", "/resume"));
        add(job, "remove", "Delete a job that no node runs any more.", new Control(terminal, "DELETE", ""));
        return job;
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
        ListAll(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = get("/jobs");
            if (Boolean.TRUE.equals(answer.json().get("truncated"))) {
                terminal.err().println("Only the first jobs are listed. Use job status NAME for the others");
            }
            return printRows(answer, "jobs", COLUMNS);
        }
    }

    private abstract static class OnJob extends RecipeCommand {
        @CommandLine.Parameters(index = "0", paramLabel = "NAME", description = "The job's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String name;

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
            return print(answer, row(answer.json(), COLUMNS) + "\t" + row(answer.json(), "failure", "token"));
        }
    }

    @CommandLine.Command(
            name = "release",
            description =
                    "End the run with this token and interrupt its task. The next run begins only when this one is no longer valid.",
            defaultValueProvider = ClientCommand.LongerTimeout.class)
    private static final class Release extends OnJob {
        @CommandLine.Parameters(index = "1", paramLabel = "TOKEN", description = "The token, from job status.")
        private long token;

        Release(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected int run() throws Exception {
            Answer answer = change("DELETE", path() + "/runs/" + inRange("TOKEN", token, 1, Long.MAX_VALUE), NO_BODY);
            if (!Boolean.TRUE.equals(answer.json().get("released"))) {
                throw new CommandFailed(
                        ExitStatus.FAILED, "No run has the token " + token + ". It may have ended; see job status");
            }
            return print(answer, "");
        }
    }

    private static final class Control extends OnJob {
        private final String method;
        private final String suffix;

        Control(Terminal terminal, String method, String suffix) {
            super(terminal);
            this.method = method;
            this.suffix = suffix;
        }

        @Override
        protected int run() throws Exception {
            return print(change(method, path() + suffix, NO_BODY), "");
        }
    }
}
