package io.zab.http.internal.admin;

import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import io.zab.recipes.internal.node.console.Audit;
import io.zab.runtime.WrongLeaderException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code GET /members} lists the voters and observers. {@code POST /members} changes the voters. */
public final class MembersRoute implements RouteTable {
    public static final String PATH = "/members";

    private static final List<String> PARAMETERS = List.of("add", "remove", "settingsUpdated", "timeout");

    private final ZabNode node;
    private final boolean dynamic;

    /**
     * Creates the route.
     *
     * @param dynamic whether the node runs at feature level 2; otherwise it refuses changes in every role
     */
    public MembersRoute(ZabNode node, boolean dynamic) {
        this.node = node;
        this.dynamic = dynamic;
    }

    /** A change needs a quorum, but an operator must be able to reach an overloaded leader. */
    @Override
    public boolean needsQuorum(String path) {
        return !path.equals(PATH);
    }

    @Override
    public List<Route> table() {
        return List.of(
                new Route(
                        "GET",
                        PATH,
                        Need.READ_OR_ADMIN,
                        (request, _) -> CompletableFuture.completedFuture(list(request))),
                Route.admin(PATH, PARAMETERS, (request, _) -> change(request)));
    }

    private Response list(Request request) {
        // A 200 would look like a successful change.
        return request.query().containsKey("add") || request.query().containsKey("remove")
                ? Response.error(400, "GET only lists the members. Use POST to change the voters")
                : Response.json(200, view(node.admin().members()));
    }

    private CompletableFuture<Response> change(Request request) {
        VoterChange change;
        Duration timeout;
        try {
            change = parse(request);
            timeout = request.timeout();
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Response.refusedWrite(400, String.valueOf(e.getMessage())));
        }
        NodeStatus before = node.status();
        return new ClusterOperations(node, request.actor())
                .changeVoters(change, timeout)
                .thenApply(this::changed)
                .exceptionally(e -> failure(e, before));
    }

    private static VoterChange parse(Request request) {
        Map<String, String> query = request.query();
        if (!query.containsKey("add") && !query.containsKey("remove")) {
            throw new IllegalArgumentException("Name the change in the query, as in ?add=4,5&remove=1");
        }
        VoterChange change = VoterChange.create().add(ids(query, "add")).remove(ids(query, "remove"));
        return request.flag("settingsUpdated") ? change.settingsUpdated() : change;
    }

    private static int[] ids(Map<String, String> query, String parameter) {
        String text = query.get(parameter);
        return text == null ? new int[0] : parseIds(parameter, text);
    }

    /**
     * Parses a list of node ids, such as {@code 4,5}.
     *
     * @param what the option or parameter, for the error message
     * @throws IllegalArgumentException if the list is empty or has an invalid id
     */
    public static int[] parseIds(String what, String text) {
        String[] entries = text.strip().split("\\s*,\\s*|\\s+", -1);
        int[] ids = new int[entries.length];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = entries[i].matches("[0-9]{1,9}") ? Integer.parseInt(entries[i]) : 0;
            if (ids[i] < 1 || ids[i] > PeerId.MAX) {
                throw new IllegalArgumentException(what + " is \"" + text + "\"; use node ids from 1 to " + PeerId.MAX
                        + " without addresses, such as 4,5");
            }
        }
        return ids;
    }

    /** Tells a refusal by the leader (409) from a request that another node (421) or a later attempt (503) may accept. */
    private Response failure(Throwable thrown, NodeStatus before) {
        Throwable cause = Audit.cause(thrown);
        // The other subclasses stand for overload or shutdown.
        if (cause.getClass() != NotAppliedException.class && !(cause instanceof WrongLeaderException)) {
            return Response.failure(cause, true);
        }
        NodeStatus now = node.status();
        int status;
        if (cause instanceof WrongLeaderException refusal) {
            // With 421, the leader runs a version to which no change can be passed.
            status = refusal.isTemporary() ? 503 : 421;
        } else if (!dynamic || hasLeader(before) && hasLeader(now) && before.epoch() == now.epoch()) {
            status = 409;
        } else {
            status = 503;
        }
        return refusal(status, cause, now);
    }

    static Response refusal(int status, Throwable cause, NodeStatus now) {
        return Response.json(
                status,
                Json.object(
                        "error", cause.getMessage(),
                        "outcome", "not_applied",
                        "id", now.id().value(),
                        "leader", StatusJson.number(now.leader())));
    }

    /** A leader that has removed itself is about to transfer its leadership. */
    private static boolean hasLeader(NodeStatus status) {
        return status.ready() && (status.role() != Role.LEADING || status.voter());
    }

    private Response changed(ClusterOperations.Changed changed) {
        Map<String, @Nullable Object> view = view(changed.members());
        view.put("alreadyVoters", numbers(changed.alreadyVoters()));
        view.put("notVoters", numbers(changed.notVoters()));
        return Response.json(200, view);
    }

    private Map<String, @Nullable Object> view(Members members) {
        NodeStatus status = node.status();
        Map<String, @Nullable Object> view = Json.object(
                "cluster", status.cluster(),
                "id", status.id().value(),
                "ready", status.ready(),
                "leader", StatusJson.number(status.leader()));
        view.putAll(json(members));
        Map<String, @Nullable Object> addresses = new LinkedHashMap<>();
        node.admin().addresses().forEach((id, address) -> addresses.put(id.toString(), address.hostAndPort()));
        view.put("clusterId", node.admin().clusterId());
        view.put("addresses", addresses);
        return view;
    }

    static Map<String, @Nullable Object> json(Members members) {
        return Json.object(
                "voters", numbers(members.voters()),
                "pendingVoters", numbers(members.pendingVoters()),
                "observers", numbers(members.observers()),
                "level", members.level());
    }

    private static List<Integer> numbers(Collection<PeerId> ids) {
        return ids.stream().map(PeerId::value).toList();
    }
}
