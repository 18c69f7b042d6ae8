package io.zab.server.program;

import io.zab.DataDirectoryException;
import io.zab.StartException;
import io.zab.ZabException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Turns an exception into a message on stderr and an exit status. A stack trace is printed only for an unexpected
 * exception, or with {@code --log debug}.
 */
public final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    static int misused(Terminal terminal, CommandLine.ParameterException problem, String[] arguments) {
        if (problem instanceof CommandLine.UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            explainUnknownWord(terminal, unmatched);
        } else {
            terminal.err().println(problem.getMessage());
        }
        boolean mayBeValue = problem instanceof CommandLine.MissingParameterException
                || problem instanceof CommandLine.UnmatchedArgumentException unknown && unknown.isUnknownOption();
        if (mayBeValue && hasDashedValue(problem.getCommandLine().getCommandSpec(), arguments)) {
            terminal.err().println("If a value begins with a dash, put -- before it, and all options before that.");
        }
        terminal.err()
                .println("Try: " + problem.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return ExitStatus.MISUSED;
    }

    private static boolean hasDashedValue(CommandLine.Model.CommandSpec command, String[] arguments) {
        return !command.positionalParameters().isEmpty()
                && Stream.of(arguments)
                        .takeWhile(word -> !word.equals("--"))
                        .anyMatch(word -> word.matches("(?s)-.+") && command.findOption(word.split("=", 2)[0]) == null);
    }

    private static void explainUnknownWord(Terminal terminal, CommandLine.UnmatchedArgumentException problem) {
        CommandLine.Model.CommandSpec command = problem.getCommandLine().getCommandSpec();
        String word = problem.getUnmatched().getFirst();
        boolean isCommand = !word.startsWith("-") && !command.subcommands().isEmpty();
        terminal.err().println(isCommand ? "Unknown command \"" + Terminal.escape(word) + "\"" : problem.getMessage());
        List<String> names = new ArrayList<>(command.subcommands().keySet());
        command.options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> Stream.of(option.names()))
                .filter(name -> name.startsWith("--"))
                .forEach(names::add);
        List<String> similar = Suggestions.similar(word, names);
        if (!similar.isEmpty()) {
            terminal.err().println("Did you mean " + String.join(" or ", similar) + "?");
        }
    }

    static int report(Terminal terminal, Exception thrown) {
        LOG.debug("failed", thrown);
        if (thrown instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            terminal.err().println("Interrupted.");
            return ExitStatus.FAILED;
        }
        String message = thrown.getMessage();
        if (message == null || !expected(thrown)) {
            terminal.err().println("Internal error (this is a bug): " + thrown);
            thrown.printStackTrace(terminal.err());
            return ExitStatus.FAILED;
        }
        if (thrown instanceof StartException && !(thrown instanceof DataDirectoryException)) {
            message = OptionNames.translate(message);
        }
        // A FileSystemException's message may be only the file name; its class says what went wrong.
        terminal.err().println(thrown instanceof FileSystemException ? thrown.toString() : message);
        return status(thrown);
    }

    private static boolean expected(Exception thrown) {
        return thrown instanceof CommandFailed || thrown instanceof ZabException || thrown instanceof IOException;
    }

    /** Returns the exit status for an expected failure. */
    public static int status(Exception thrown) {
        if (thrown instanceof CommandFailed failed) {
            return failed.status();
        }
        if (thrown instanceof DataDirectoryException) {
            return ExitStatus.DATA_UNUSABLE;
        }
        // An I/O failure such as a port in use is not a usage error. Any other start failure is.
        return thrown instanceof StartException && !(thrown.getCause() instanceof IOException)
                ? ExitStatus.MISUSED
                : ExitStatus.FAILED;
    }
}
