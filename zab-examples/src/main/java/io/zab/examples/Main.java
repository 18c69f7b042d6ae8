package io.zab.examples;

import io.zab.testkit.run.Worlds;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** The entry point of the example program. */
@CommandLine.Command(
        name = "java -jar zab-examples.jar",
        description = "A replicated key-value store with locks, queues, configuration and work groups, built on zab."
                + " Its commands run, try, verify and benchmark it.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Use \"help COMMAND\" for the options of a command.",
            "",
            "Exit status: 0 success, 1 rejected or failed, 2 usage error,",
            "3 no quorum in time, 4 data directory unusable.",
            "Results go to stdout, logs to stderr."
        })
public final class Main implements Runnable {
    private static final List<String> COMMANDS = List.of(
            "demo",
            "node",
            "keygen",
            "put",
            "get",
            "delete",
            "status",
            "members",
            "lock",
            "queue",
            "config",
            "work",
            "verify",
            "backup",
            "salvage",
            "restore",
            "bench",
            "simulate");

    @CommandLine.Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandLine.Model.CommandSpec spec;

    @CommandLine.Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    @CommandLine.Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean version;

    private Main() {}

    public static void main(String[] args) {
        System.exit(run(new Terminal(System.out, System.err), args));
    }

    /** Runs one command and returns its exit status. */
    static int run(Terminal terminal, String... given) {
        String[] args = expandHelp(given);
        CommandLine program = new CommandLine(new Main());
        // The version is in the jar's manifest.
        String release = Main.class.getPackage().getImplementationVersion();
        program.getCommandSpec().version("zab " + (release == null ? "(not run from its jar)" : release));
        // picocli is slow to inspect a command, so add the others only for the help or a usage error.
        for (String name : args.length > 0 && COMMANDS.contains(args[0]) ? List.of(args[0]) : COMMANDS) {
            program.addSubcommand(create(name, terminal));
        }
        program.setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // A key or value may begin with '@'.
                .setOut(writer(terminal.out()))
                .setErr(writer(terminal.err()))
                .setParameterExceptionHandler((problem, args2) -> Failures.misused(terminal, problem))
                .setExecutionExceptionHandler((thrown, command, parsed) -> Failures.report(terminal, thrown));
        int status = program.execute(args);
        // checkError also flushes the stream.
        if (terminal.out().checkError() && status == ExitStatus.DONE) {
            terminal.err().println("Not all of the output could be written.");
            return ExitStatus.FAILED;
        }
        return status;
    }

    /** Turns {@code help queue take} into {@code queue take --help}. An unknown command remains a usage error. */
    private static String[] expandHelp(String[] args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        List<String> words = new ArrayList<>(List.of(args).subList(1, args.length));
        words.remove("help");
        if (words.isEmpty() || COMMANDS.contains(words.get(0)) && !words.contains("--help")) {
            words.add("--help");
        }
        return words.toArray(String[]::new);
    }

    private static Object create(String name, Terminal terminal) {
        return switch (name) {
            case "demo" -> new DemoCommand(terminal);
            case "node" -> new NodeCommand(terminal);
            case "keygen" -> new KeygenCommand(terminal);
            case "put" -> new PutCommand(terminal);
            case "get" -> new GetCommand(terminal);
            case "delete" -> new DeleteCommand(terminal);
            case "status" -> new StatusCommand(terminal);
            case "members" -> new MembersCommand(terminal);
            case "lock" -> new LockCommand(terminal);
            case "queue" -> QueueCommand.create(terminal);
            case "config" -> ConfigCommand.create(terminal);
            case "work" -> WorkCommand.create(terminal);
            case "verify" -> new VerifyCommand(terminal);
            case "backup" -> new BackupCommand(terminal);
            case "salvage" -> new SalvageCommand(terminal);
            case "restore" -> new RestoreCommand(terminal);
            case "bench" -> new BenchCommand(terminal);
            case "simulate" -> new SimulateCommand(terminal, Worlds.OWN);
            default -> throw new IllegalArgumentException("There is no command " + name);
        };
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(stream, true, StandardCharsets.UTF_8);
    }

    /** Called when no command is given. */
    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "Missing command");
    }
}
