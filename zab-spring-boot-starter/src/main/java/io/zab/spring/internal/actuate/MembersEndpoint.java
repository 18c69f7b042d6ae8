package io.zab.spring.internal.actuate;

import io.zab.ClusterAdmin;
import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** Lists the members, and changes the cluster if the application grants unrestricted access. */
@WebEndpoint(id = "zab", defaultAccess = Access.READ_ONLY)
public final class MembersEndpoint {
    /** The property that must itself grant changes. A default for all endpoints may be older than this endpoint. */
    public static final String ACCESS = "management.endpoint.zab.access";

    private static final int FORBIDDEN = 403;

    private final ZabNode node;
    private final boolean mayChange;
    private final ClusterAdmin admin;

    public MembersEndpoint(ZabNode node, boolean mayChange) {
        this.mayChange = mayChange;
        this.node = node;
        this.admin = node.admin();
    }

    /** Returns the members as this node sees them. */
    @ReadOperation
    public Map<String, Object> members() {
        return describe(admin.members());
    }

    /** Changes the voters. Actuator 3.5 needs Spring's own annotation on an optional parameter. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> changeVoters(
            SecurityContext security,
            @Nullable List<String> add,
            @Nullable List<String> remove,
            @Nullable Boolean settingsUpdated,
            @Nullable Duration timeout) {
        if (!mayChange) {
            return forbidden("Voter changes");
        }
        return Responses.await(timeout, deadline -> {
            VoterChange change = VoterChange.create().add(ids("add", add)).remove(ids("remove", remove));
            if (change.equals(VoterChange.create())) {
                throw new IllegalArgumentException(
                        "The request names no voter. Send ids in \"add\" or \"remove\", such as {\"add\":\"4,5\"}");
            }
            return new ClusterOperations(node, Responses.actor(security))
                    .changeVoters(Boolean.TRUE.equals(settingsUpdated) ? change.settingsUpdated() : change, deadline)
                    .thenApply(changed -> {
                        Map<String, Object> body = describe(changed.members());
                        body.put("alreadyVoters", values(changed.alreadyVoters()));
                        body.put("notVoters", values(changed.notVoters()));
                        return body;
                    });
        });
    }

    /** Performs the action that the path names. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> perform(
            SecurityContext security, @Selector String action, @Nullable Integer to, @Nullable Duration timeout) {
        if (!mayChange) {
            return forbidden("Actions");
        }
        if (to != null && !action.equals("leader")) {
            return new WebEndpointResponse<>(
                    Map.of("error", "Only the action leader takes \"to\". Remove that parameter"),
                    WebEndpointResponse.STATUS_BAD_REQUEST);
        }
        ClusterOperations operations = new ClusterOperations(node, Responses.actor(security));
        return Responses.await(timeout, deadline -> switch (action) {
            case "snapshot" -> operations.snapshot(deadline).thenApply(zxid -> Map.of("zxid", zxid.toString()));
            case "leader" ->
                operations.transfer(to == null ? null : PeerId.of(to), deadline).thenApply(leader -> {
                    Map<String, Object> body = members();
                    leader.ifPresent(id -> body.put("leader", id.value()));
                    return body;
                });
            case "finish-upgrade" -> operations.finishUpgrade(deadline).thenApply(_ -> members());
            default ->
                throw new IllegalArgumentException(
                        "There is no action \"" + action + "\". Use leader, snapshot or finish-upgrade");
        });
    }

    private static WebEndpointResponse<Map<String, Object>> forbidden(String what) {
        return new WebEndpointResponse<>(
                Map.of("error", what + " are not allowed. Set " + ACCESS + "=unrestricted"), FORBIDDEN);
    }

    private static int[] ids(String parameter, @Nullable List<String> ids) {
        try {
            return ids == null
                    ? new int[0]
                    : ids.stream().mapToInt(Integer::parseInt).toArray();
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(parameter + " is " + ids + ". Use node ids, such as \"4,5\"", e);
        }
    }

    private Map<String, Object> describe(Members members) {
        NodeStatus status = node.status();
        Map<String, Object> body = new LinkedHashMap<>();
        String clusterId = admin.clusterId();
        if (clusterId != null) {
            body.put("clusterId", clusterId);
        }
        List<String> pending = admin.pendingUpgrade();
        if (!pending.isEmpty()) {
            body.put("pendingUpgrade", pending);
        }
        body.put("id", status.id().value());
        PeerId leader = status.leader();
        if (leader != null) {
            body.put("leader", leader.value());
        }
        body.put("voters", values(members.voters()));
        body.put("pendingVoters", values(members.pendingVoters()));
        body.put("observers", values(members.observers()));
        Map<String, String> addresses = new LinkedHashMap<>();
        admin.addresses().forEach((id, address) -> addresses.put(String.valueOf(id.value()), address.hostAndPort()));
        body.put("addresses", addresses);
        body.put("featureLevel", members.level());
        return body;
    }

    private static List<Integer> values(Collection<PeerId> ids) {
        return ids.stream().map(PeerId::value).toList();
    }
}
