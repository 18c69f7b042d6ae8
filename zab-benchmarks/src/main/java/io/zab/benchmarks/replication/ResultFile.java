package io.zab.benchmarks.replication;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.zab.benchmarks.voter.Throughput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Stores raw results as lines of JSON. */
final class ResultFile {
    private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    private ResultFile() {}

    static void append(Path file, Result result) throws IOException {
        Files.writeString(file, JSON.toJson(result) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    static List<Result> read(Path file) throws IOException {
        List<Result> results = new ArrayList<>();
        List<String> lines = Files.readAllLines(file);
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()) {
                results.add(parse(lines.get(i), i + 1));
            }
        }
        return results;
    }

    private static Result parse(String line, int number) throws IOException {
        String problem = "Line " + number + " is not a result of this command";
        Result result;
        try {
            result = JSON.fromJson(line, Result.class);
        } catch (JsonParseException e) {
            throw new IOException(problem, e);
        }
        // Gson leaves missing components and unknown enum constants null.
        if (result == null
                || Stream.of(result.row(), result.system(), result.setup()).anyMatch(Objects::isNull)
                || !hasOutcome(result)
                || (result.diskLimit() != null && result.diskLimit() <= 0)) {
            throw new IOException(problem);
        }
        return result;
    }

    private static boolean hasOutcome(Result result) {
        Result.Failover failover = result.failover();
        Throughput throughput = result.throughput();
        if (result.failure() != null) {
            return failover == null && throughput == null;
        }
        return result.row() == Workload.FAILOVER
                ? throughput == null && failover != null && failover.millis() > 0
                : failover == null && throughput != null && throughput.perSecond() > 0;
    }
}
