package io.zab.server.program;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The command line of a runnable jar: parses the arguments, runs one command, and prints the help. */
public final class Program {
    private static final int INDENT = 2;
    private static final int NAME_WIDTH = 11;

    private final String invocation;
    private final String description;
    private final List<CommandSet.Section> sections = new ArrayList<>();
    private final Map<String, CommandSet> commands = new LinkedHashMap<>();

    /** Creates a program whose help calls it {@code invocation}, and lists the sets in the given order. */
    public Program(String invocation, String description, CommandSet... sets) {
        this.invocation = invocation;
        this.description = description;
        for (CommandSet set : sets) {
            for (CommandSet.Section section : set.sections()) {
                sections.add(section);
                for (String name : section.commands()) {
                    commands.put(name, set);
                }
            }
        }
    }

    /** Runs one command and returns its exit status. */
    public int run(Terminal terminal, String... given) {
        String[] args = expandHelp(given);
        CommandLine program = root();
        // picocli is slow to inspect a command, so add the others only for the help or a usage error.
        boolean named = args.length > 0 && commands.containsKey(args[0]);
        commands.forEach((name, set) -> {
            if (!named || name.equals(args[0])) {
                program.addSubcommand(set.create(name, terminal));
            }
        });
        program.setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // A key or value may begin with '@'.
                .setOut(writer(terminal.out()))
                .setErr(writer(terminal.err()))
                .setParameterExceptionHandler((problem, words) -> Failures.misused(terminal, problem, words))
                .setExecutionExceptionHandler((thrown, _, _) -> Failures.report(terminal, thrown));
        int status = program.execute(args);
        // checkError also flushes the stream.
        if (terminal.out().checkError() && status == ExitStatus.DONE) {
            terminal.err().println("Not all of the output could be written.");
            return ExitStatus.FAILED;
        }
        return status;
    }

    private CommandLine root() {
        CommandLine root = new CommandLine(new Root()).setCommandName(invocation);
        // The version is in the jar's manifest.
        String release = Program.class.getPackage().getImplementationVersion();
        root.getCommandSpec().version("zab " + (release == null ? "(not run from its jar)" : release));
        root.getCommandSpec().usageMessage().description(description).commandListHeading("");
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::listCommands);
        return root;
    }

    private String listCommands(Help help) {
        int width = help.commandSpec().usageMessage().width();
        StringBuilder text = new StringBuilder();
        for (CommandSet.Section section : sections) {
            Help.TextTable table = Help.TextTable.forColumns(
                    help.colorScheme(),
                    new Help.Column(NAME_WIDTH, INDENT, Help.Column.Overflow.SPAN),
                    new Help.Column(width - NAME_WIDTH, INDENT, Help.Column.Overflow.WRAP));
            help.subcommands().forEach((name, command) -> {
                if (section.commands().contains(name)) {
                    table.addRowValues(
                            name, command.commandSpec().usageMessage().description()[0]);
                }
            });
            text.append(String.format("%n%s:%n%s", section.heading(), table));
        }
        return text.toString();
    }

    /** Turns {@code help queue take} into {@code queue take --help}. An unknown command remains a usage error. */
    private String[] expandHelp(String[] args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        List<String> words = new ArrayList<>(List.of(args).subList(1, args.length));
        words.remove("help");
        if (words.isEmpty() || commands.containsKey(words.getFirst()) && !words.contains("--help")) {
            words.add("--help");
        }
        return words.toArray(String[]::new);
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(stream, true, Terminal.charset());
    }

    /** The options that need no command. */
    @CommandLine.Command(
            synopsisSubcommandLabel = "COMMAND",
            footer = {
                "",
                "Use \"help COMMAND\" for the options of a command.",
                "",
                "Exit status: 0 success, 1 rejected or failed, 2 usage error,",
                "3 no quorum in time, 4 data directory unusable.",
                "Results go to stdout, logs to stderr."
            })
    private static final class Root implements Runnable {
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

        /** Called when no command is given. */
        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), "Missing command");
        }
    }
}
