package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.Main;
import io.zab.http.internal.json.JsonReader;
import io.zab.http.internal.page.Browser;
import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import io.zab.server.client.NodeClient.Answer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** {@code demo --web} in a process of its own. */
final class DemoProcess implements AutoCloseable {
    final Process process;
    final URI url;

    private final NodeClient client = new NodeClient();
    private final List<ProcessHandle> seen = new ArrayList<>();

    /** Starts the demo with its temporary files in {@code folder}. */
    DemoProcess(Path folder) throws Exception {
        String temporary = "-Djava.io.tmpdir=" + Files.createDirectories(folder.resolve("tmp"));
        List<String> flags = List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", temporary);
        process = ChildJvm.builder(flags, Main.class, List.of("demo", "--web", "--json"))
                .redirectError(folder.resolve("demo.log").toFile())
                .start();
        try {
            FutureTask<String> firstLine = new FutureTask<>(process.inputReader()::readLine);
            new Thread(firstLine).start();
            String line = firstLine.get(Browser.DEADLINE.toSeconds(), TimeUnit.SECONDS);
            assertThat(line).as(Files.readString(folder.resolve("demo.log"))).isNotNull();
            url = URI.create((String) JsonReader.parseObject(line).get("url"));
        } catch (Exception | Error e) {
            close();
            throw e;
        }
    }

    Answer send(URI server, String method, String path) {
        try {
            return client.send(server, method, path, new byte[0], Browser.DEADLINE);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(method + " " + path + " got no answer", e);
        }
    }

    /** Returns the processes that the demo has started and that still run. */
    List<ProcessHandle> children() {
        List<ProcessHandle> children = process.descendants().toList();
        seen.addAll(children);
        return children;
    }

    @Override
    public void close() throws InterruptedException {
        children();
        process.destroyForcibly().waitFor(Browser.DEADLINE.toSeconds(), TimeUnit.SECONDS);
        seen.forEach(ProcessHandle::destroyForcibly);
    }
}
