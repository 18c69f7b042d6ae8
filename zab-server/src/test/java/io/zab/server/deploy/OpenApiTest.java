package io.zab.server.deploy;

import static io.zab.server.deploy.Documents.at;
import static io.zab.server.deploy.Documents.map;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.http.internal.json.Json;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.server.ChildJvm;
import io.zab.server.cli.MeteringService;
import io.zab.server.client.NodeClient;
import java.io.File;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Validates {@code openapi.yaml}, and the replies of real servers against it. Add a call here for each new route. */
@Timeout(600)
class OpenApiTest {
    private static final File FILE = new File("../docs/reference/openapi.yaml").getAbsoluteFile();

    private final Object api = Documents.load(FILE);
    private final Set<String> succeeded = new HashSet<>();
    /** The JSON replies and their schemas, each under its request. */
    private final Map<String, Object> replies = new LinkedHashMap<>();

    private final Map<String, Object> schemas = new LinkedHashMap<>();

    @TempDir
    Path directory;

    private Servers servers;
    private URI server;
    private NodeClient client = new NodeClient();

    @Test
    void referencesNameExactlyTheComponents() {
        Set<String> defined = map(api, "components").keySet().stream()
                .filter(kind -> !kind.equals("securitySchemes"))
                .flatMap(
                        kind -> map(api, "components/" + kind).keySet().stream().map(name -> kind + "/" + name))
                .collect(Collectors.toSet());

        assertThat(Pattern.compile("#/components/([^']+)")
                        .matcher(contentOf(FILE))
                        .results()
                        .map(match -> match.group(1))
                        .distinct())
                .hasSameElementsAs(defined);
    }

    @Test
    @Tag("long")
    @DisabledOnOs(OS.WINDOWS)
    void fileIsValidOpenApi() throws Exception {
        Installation.require("openapi-spec-validator");
        try (Installation zab = new Installation(directory)) {
            zab.start(Map.of(), List.of("openapi-spec-validator", FILE.toString()))
                    .expect(0);
        }
    }

    @Test
    @Tag("long")
    @DisabledOnOs(OS.WINDOWS)
    void everyOperationRepliesAsItsSchemaSays() throws Exception {
        Installation.require("check-jsonschema");
        try (Installation zab = new Installation(directory)) {
            servers = new Servers(zab, directory);
            server = servers.url(1);
            try (Zab service = servers.connect()) {
                callStore();
                callLocks();
                callQueues(service);
                callConfig();
                callWork();
                callJobs(service);
            }
            callCluster();
            callRecords();

            List<String> operations = new ArrayList<>();
            map(api, "paths")
                    .forEach((path, methods) ->
                            ((Map<?, ?>) methods).keySet().forEach(method -> operations.add(method + " " + path)));
            assertThat(succeeded).as("the operations that this test calls").hasSameElementsAs(operations);
            Files.writeString(directory.resolve("replies.json"), Json.write(replies));
            Files.writeString(
                    directory.resolve("schema.json"),
                    Json.write(Map.of(
                            "$schema",
                            "https://json-schema.org/draft/2020-12/schema",
                            "components",
                            closed(at(api, "components")),
                            "properties",
                            schemas)));
            zab.sh(0, "check-jsonschema --schemafile schema.json replies.json");
        }
    }

    private void callStore() throws Exception {
        call("PUT /kv/{key}", "a");
        call("GET /kv/{key}?local=true", "a");
        call("GET /dump");
        call("GET /entries");
        call("DELETE /kv/{key}", "a");
        send(404, "GET /kv/{key}", "", "a");
    }

    private void callLocks() throws Exception {
        Object request = at(call("POST /locks/{name}?ttl=600000", "a"), "request");
        send(202, "POST /locks/{name}?timeout=4000&ttl=600000", "", "a");
        call("PUT /locks/{name}/{request}", "a", request);
        call("GET /console/{list}", "holds");
        call("DELETE /locks/{name}/{request}", "a", request);
        Object token = at(call("POST /locks/{name}?ttl=600000", "b"), "token");
        call("GET /holds/{name}", "b");
        call("DELETE /holds/{name}/{token}", "b", token);
        call("POST /console/release?name=c&seen=" + at(call("POST /locks/{name}?ttl=600000", "c"), "token"));
        send(412, "POST /console/release?name=c&seen=1", "");
        call("DELETE /holds/{name}/{token}?now=true", "b", token);
        call("POST /console/release-now?name=d&seen=" + at(call("POST /locks/{name}?ttl=600000", "d"), "token"));
    }

    private void callQueues(Zab service) throws Exception {
        call("POST /queues/{name}/take?wait=0", "q");
        call("POST /queues/{name}?priority=1", "q");
        call("GET /queues/{name}", "q");
        Object failed = at(call("POST /queues/{name}/nack/{receipt}?delay=600000&cause=busy", "q", take("q")), "id");
        call("GET /console/{list}?name=q", "retries");
        call("POST /console/retry?name=q&seen=" + failed);
        Object receipt = take("q");
        call("POST /queues/{name}/extend/{receipt}?lease=600000", "q", receipt);
        call("POST /queues/{name}/ack/{receipt}", "q", receipt);

        var mails =
                service.queue("mails", Codec.bytes(), QueueOptions.defaults().maxAttempts(1));
        for (int i = 0; i < 4; i++) {
            mails.offer(new byte[] {(byte) (100 * i)}).get();
            mails.take(Duration.ofHours(1), Duration.ofMinutes(1))
                    .get()
                    .orElseThrow()
                    .nack(Duration.ZERO, "bounced")
                    .get();
        }
        Object dead = at(call("GET /queues/{name}/dead", "shop:mails"), "messages");
        call("GET /console/{list}?name=shop:mails&max=1", "dead");
        call("POST /queues/{name}/dead/{id}", "shop:mails", at(dead, "0/id"));
        call("DELETE /queues/{name}/dead/{id}", "shop:mails", at(dead, "1/id"));
        call("POST /console/redrive?name=shop:mails&seen=" + at(dead, "2/id"));
        call("POST /console/discard?name=shop:mails&seen=" + at(dead, "3/id"));
        call("POST /console/redrive-all?name=shop:mails&filter=bounced&seen=1");
        call("POST /console/discard-all?name=shop:mails&filter=bounced&seen=1");
        call("GET /console/{list}?name=shop:mails&seen=1", "dead");
        call("GET /console/{list}?name=shop:mails", "consumers");
        for (String list : List.of("instances", "queues", "backlogs", "usage", "budget", "namespaces")) {
            call("GET /console/{list}", list);
        }
        Object seen = at(call("GET /console/purge/{kind}?name=shop:mails", "messages"), "seen");
        call("POST /console/purge/{kind}?name=shop:mails&seen=" + seen, "messages");
        send(200, "POST /console/budget", "64MB");
        send(200, "POST /console/quota?name=shop", "8MB");
    }

    private Object take(String queue) throws Exception {
        return at(call("POST /queues/{name}/take?lease=600000&wait=20000", queue), "receipt");
    }

    private void callConfig() throws Exception {
        Object first = at(send(200, "PUT /config/keys/{key}", "1", "a"), "revision");
        send(200, "PUT /config/keys/{key}", "a word after a number causes a warning", "a");
        send(412, "PUT /config/keys/{key}?ifRevision=0", "2", "a");
        Object seen = at(call("POST /config/rollback/{key}?to=" + first, "a"), "revision");
        send(200, "POST /console/set?name=a&seen=" + seen, "so does this one");
        seen = at(call("GET /config/keys/{key}", "a"), "revision");
        call("POST /console/rollback?name=a&to=" + first + "&seen=" + seen);
        call("POST /console/delete?name=b&seen=" + at(send(200, "PUT /config/keys/{key}", "1", "b"), "revision"));
        call("GET /config/keys");
        call("GET /config/watch");
        seen = at(call("GET /config/keys/{key}", "a"), "revision");
        call("DELETE /config/keys/{key}", "a");
        call("GET /config/watch?after=" + seen);
        call("GET /config/history/{key}", "a");
    }

    private void callWork() throws Exception {
        call("PUT /work/{group}/items/{item}?weight=2", "g", "a");
        call("GET /work/{group}", "g");
        Object worker = at(call("POST /work/{group}/workers?ttl=600000", "g"), "worker");
        servers.await(server, "/work/g", items -> !items.contains("null"));
        call("PUT /work/{group}/workers/{worker}", "g", worker);
        call("GET /work/{group}", "g");
        call("DELETE /work/{group}/items/{item}", "g", "a");
        call("DELETE /work/{group}/workers/{worker}", "g", worker);
    }

    private void callJobs(Zab service) throws Exception {
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        List<AutoCloseable> runners = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            runners.add(service.job(name, Schedule.every(Duration.ofDays(365))).run(run -> {
                tokens.add(run.token());
                new CountDownLatch(1).await();
            }));
            servers.await(server, "/jobs/shop:" + name, _ -> true);
        }
        call("POST /jobs/{name}/trigger", "shop:a");
        long token = tokens.take();
        call("GET /jobs");
        call("DELETE /jobs/{name}/runs/{token}", "shop:a", token);
        call("POST /console/trigger?name=shop:b");
        call("POST /console/end?name=shop:b&seen=" + tokens.take());
        call("POST /jobs/{name}/pause", "shop:a");
        call("POST /jobs/{name}/resume", "shop:a");
        call("POST /console/pause?name=shop:b");
        call("POST /console/resume?name=shop:b");
        for (AutoCloseable runner : runners) {
            runner.close();
        }
        servers.await(
                server,
                "/jobs",
                jobs -> !Pattern.compile("\"(nodes\":\\[|runningOn\":)\\d")
                        .matcher(jobs)
                        .find());
        call("GET /jobs/{name}", "shop:a");
        call("DELETE /jobs/{name}", "shop:a");
        call("POST /console/remove?name=shop:b");
    }

    private void callCluster() throws Exception {
        call("GET /health/live");
        call("GET /health/started");
        call("GET /health/ready");
        servers.await(server, "/health/safe-to-restart", _ -> true);
        call("GET /health/safe-to-restart");
        call("GET /metrics");
        call("POST /backup");
        call("POST /upgrade/finish");
        call("POST /replicas/snapshot");
        call("POST /replicas/compare");
        call("GET /members");
        call("POST /members?add=3");
        int leader = ((Number) at(call("GET /status"), "leader")).intValue();
        int follower = leader % 3 + 1;
        server = servers.url(follower);
        send(421, "POST /leader", "");
        server = servers.url(leader);
        call("POST /replicas/repair?node=" + follower + "&from=" + leader);
        call("POST /leader");
    }

    private void callRecords() throws Exception {
        try (MeteringService service = new MeteringService(directory.resolve("metering"))) {
            server = service.url();
            client = new NodeClient(MeteringService.OWNER, null);
            String changes = "[{\"key\":\"a\",\"value\":true,\"expect\":null},{\"key\":\"b\",\"value\":true}]";
            send(200, "POST /records/{record}?map=blocked", changes, "metering");
            send(409, "POST /records/{record}?map=blocked", changes, "metering");
            call("GET /records");
            call("GET /records/{record}?map=blocked&prefix=a", "metering");
            call("GET /records/{record}/{map}?key=a", "metering", "blocked");
            send(404, "GET /records/{record}/{map}?key=c", "", "metering", "blocked");
            call("GET /records/{record}/{map}?limit=1", "metering", "blocked");
            call("GET /records/{record}/{map}?after=a", "metering", "blocked");
        }
    }

    private Object call(String request, Object... segments) throws Exception {
        return send(200, request, "value", segments);
    }

    /** Sends a request such as {@code GET /kv/{key}?local=true}, and records a JSON reply with its schema. */
    private Object send(int status, String request, String body, Object... segments) throws Exception {
        String[] parts = request.split("[ ?&]", -1);
        String method = parts[0].toLowerCase(Locale.ROOT);
        Map<?, ?> operation = map(map(api, "paths").get(parts[1]), method);
        List<Object> declared = new ArrayList<>();
        if (operation.get("parameters") instanceof List<?> parameters) {
            parameters.forEach(parameter -> declared.add(at(resolve(parameter), "name")));
        }
        List<String> query = new ArrayList<>(List.of(parts).subList(2, parts.length));
        assertThat(query).as(request).allMatch(pair -> declared.contains(pair.replaceFirst("=.*", "")));
        if (declared.contains("timeout") && !request.contains("timeout=")) {
            query.add("timeout=60000");
        }
        String path = parts[1].replaceAll("\\{\\w+}", "%s").formatted(segments)
                + (query.isEmpty() ? "" : "?")
                + String.join("&", query);

        byte[] sent = (operation.containsKey("requestBody") ? body : "").getBytes(StandardCharsets.UTF_8);
        NodeClient.Answer answer = client.send(server, parts[0], path, sent, ChildJvm.DEADLINE);

        assertThat(answer.status())
                .as("%s %s: %s", parts[0], path, answer.text())
                .isEqualTo(status);
        if (status == 200) {
            succeeded.add(method + " " + parts[1]);
        }
        Object response = resolve(map(operation, "responses").get(status < 300 ? "" + status : "default"));
        if (!(map(response, "content").get("application/json") instanceof Map<?, ?> json)) {
            return answer.text();
        }
        String name = replies.size() + " " + request;
        replies.put(name, answer.json());
        schemas.put(name, closed(json.get("schema")));
        return answer.json();
    }

    private Object resolve(Object part) {
        return ((Map<?, ?>) part).get("$ref") instanceof String reference ? at(api, reference.substring(2)) : part;
    }

    /** Forbids the members that a schema does not list. The file allows them, so that clients accept later releases. */
    private static Object closed(Object part) {
        if (!(part instanceof Map<?, ?> members)) {
            return part;
        }
        Map<Object, Object> copy = new LinkedHashMap<>();
        members.forEach((name, value) -> copy.put(name, closed(value)));
        if (members.containsKey("properties")) {
            copy.put("additionalProperties", false);
        }
        return copy;
    }
}
