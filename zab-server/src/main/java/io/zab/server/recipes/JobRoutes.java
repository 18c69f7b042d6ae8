package io.zab.server.recipes;

import io.zab.PeerId;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobStatus;
import io.zab.server.http.Need;
import io.zab.server.http.Response;
import io.zab.server.json.Json;
import io.zab.server.recipes.RecipeRoute.Action;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /jobs}, which read and control the jobs that other nodes run. */
final class JobRoutes {
    private final Coordination zab;

    JobRoutes(Coordination zab) {
        this.zab = zab;
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of(
                        "GET",
                        "/jobs",
                        Need.READ,
                        call -> () -> CompletableFuture.supplyAsync(this::list, call.threads())),
                RecipeRoute.of("GET", "/jobs/{name}", Need.READ, this::status),
                RecipeRoute.of("DELETE", "/jobs/{name}", Need.WRITE, call -> control(call, JobControl::remove)),
                RecipeRoute.of("DELETE", "/jobs/{name}/runs/{token}", Need.ADMIN, this::release),
                RecipeRoute.of("POST", "/jobs/{name}/trigger", Need.WRITE, call -> control(call, JobControl::trigger)),
                RecipeRoute.of("POST", "/jobs/{name}/pause", Need.WRITE, call -> control(call, JobControl::pause)),
                RecipeRoute.of("POST", "/jobs/{name}/resume", Need.WRITE, call -> control(call, JobControl::resume)));
    }

    private Response list() {
        Overview overview = zab.overview();
        return Call.ok(
                "jobs",
                overview.jobs().stream().map(JobRoutes::json).toList(),
                "truncated",
                overview.truncated() && overview.jobs().size() == Overview.ENTRIES_MAX);
    }

    private Action status(Call call) {
        String name = call.name(0, "job name");
        return () -> call.inTime(require(name)).thenApply(status -> Response.json(200, json(status)));
    }

    private Action control(Call call, Function<JobControl, CompletableFuture<Void>> command) {
        String name = call.name(0, "job name");
        return () -> call.inTime(require(name).thenCompose(known -> command.apply(zab.jobControl(name))))
                .thenApply(done -> Call.ok("job", name));
    }

    private Action release(Call call) {
        String name = call.name(0, "job name");
        long token = call.id(1);
        return () -> call.inTime(
                        require(name).thenCompose(known -> zab.jobControl(name).forceRelease(token)))
                .thenApply(released -> Call.ok("released", released));
    }

    private CompletableFuture<JobStatus> require(String name) {
        return zab.jobControl(name)
                .status()
                .thenApply(found -> found.orElseThrow(() -> new Rejection(404, "There is no job \"" + name + "\"")));
    }

    private static Map<String, @Nullable Object> json(JobStatus job) {
        Optional<JobStatus.Run> last = job.lastRun();
        return Json.object(
                "job", job.name(),
                "schedule", job.schedule(),
                "nodes", job.nodes().stream().map(PeerId::value).toList(),
                "paused", job.isPaused(),
                "runningOn", job.currentRun().map(run -> run.node().value()).orElse(null),
                "token", Json.large(job.currentRun().map(JobStatus.Run::token).orElse(null)),
                "next", job.nextTime().orElse(null),
                "last", last.map(JobStatus.Run::scheduledTime).orElse(null),
                "outcome", last.flatMap(JobStatus.Run::outcome).orElse(null),
                "failure", last.flatMap(JobStatus.Run::failure).orElse(null));
    }
}
