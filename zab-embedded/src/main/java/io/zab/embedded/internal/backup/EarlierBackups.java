package io.zab.embedded.internal.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reason to assume that a cluster has existed before, so that an empty node must not create it anew.
 *
 * @param reason completes "this node is empty, but", and ends with the remedy
 */
public record EarlierBackups(String reason) {
    /** The node's own text for {@code joinOnly()}, whose remedy does not apply here. */
    private static final Pattern JOIN_ONLY = Pattern.compile("this node is empty and join-only.*?joinOnly\\(\\)");

    private static final String CLUSTER_ID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    /** Returns null if the plan's directory certainly has no scheduled backup of a cluster with this name. */
    public static @Nullable EarlierBackups find(BackupPlan plan, String cluster) {
        Path directory = plan.directory();
        CompletableFuture<@Nullable EarlierBackups> found = new CompletableFuture<>();
        BackupPlan.runBriefly(() -> {
            try {
                found.complete(search(directory, cluster));
            } catch (IOException | UncheckedIOException e) {
                found.complete(unknown(directory, e.toString()));
            }
        });
        return found.getNow(unknown(directory, "it does not respond"));
    }

    private static @Nullable EarlierBackups search(Path directory, String cluster) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(cluster + "-") + CLUSTER_ID);
        for (Path ofCluster : folders(directory)) {
            if (name.matcher(String.valueOf(ofCluster.getFileName())).matches()) {
                for (Path ofNode : folders(ofCluster)) {
                    if (new BackupFolder(ofNode, false).newest().isPresent()) {
                        return new EarlierBackups(ofCluster + " holds backups of an earlier cluster with its name, so"
                                + " it creates no new one. Mount its data directory, start the other voters or restore"
                                + " a backup. To start afresh without that data, move that folder away on every voter"
                                + " and restart, or give them another cluster(...) and a new data directory");
                    }
                }
            }
        }
        return null;
    }

    private static List<Path> folders(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(Files::isDirectory).sorted().toList();
        }
    }

    private static EarlierBackups unknown(Path directory, String error) {
        return new EarlierBackups("it cannot check " + directory + " for backups of an earlier cluster (" + error
                + "), so it creates no new one. Make that directory readable, and restart");
    }

    /** Returns the whole explanation. */
    public String describe() {
        return "this node is empty, but " + reason;
    }

    /** Puts the explanation into a message of a node that these backups have made join-only. */
    public String explainIn(String message) {
        return JOIN_ONLY.matcher(message).replaceFirst(Matcher.quoteReplacement(describe()));
    }
}
