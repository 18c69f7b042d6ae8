package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A service on node 2 registers the value "own", and is cut off. Node 1 writes its key meanwhile. */
@ParameterizedClass
@EnumSource(ReturningRegistrationTest.Service.class)
class ReturningRegistrationTest {
    enum Service {
        NODE,
        NODE_THAT_RETURNS_BY_SNAPSHOT,
        CLIENT
    }

    private static final String KEY = "a";
    private static final Duration PAST_EXPIRY = ScriptedCluster.LEASE.multipliedBy(10);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ConfigStore other = cluster.zab(1).config();

    @Parameter
    Service service;

    private ConfigStore own;
    private Registration registration;

    @BeforeEach
    void register() {
        own = (service == Service.CLIENT ? cluster.connect(2, "any").zab : cluster.zab(2)).config();
        registration = own.register(KEY, bytes("own"));
        cluster.await(registration.registered());
        cluster.advance(Duration.ofSeconds(1));
    }

    private void cutOff() {
        cluster.node(2).connected = false;
    }

    private void loseSession() {
        cutOff();
        cluster.advance(PAST_EXPIRY);
    }

    private void put(String value) {
        cluster.await(other.put(KEY, bytes(value)));
    }

    private void assertReturnsWith(String value) throws Exception {
        if (service == Service.NODE_THAT_RETURNS_BY_SNAPSHOT) {
            cluster.node(2).catchUpBySnapshot();
        }
        cluster.node(2).connected = true;
        cluster.advance(PAST_EXPIRY);

        Entry entry = cluster.await(other.get(KEY)).orElseThrow();
        assertThat(new String(entry.value(), UTF_8)).isEqualTo(value);
        assertThat(entry.isEphemeral()).isTrue();
    }

    private void assertKeepsReturningWith(String value) throws Exception {
        assertReturnsWith(value);
        loseSession();
        assertReturnsWith(value);
    }

    @Test
    void writeBetweenTwoSessionsIsReplaced() throws Exception {
        loseSession();
        put("down");

        assertKeepsReturningWith("own");
        registration.close();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(cluster.await(other.get(KEY))).isEmpty();
    }

    @Test
    void moreWritesBetweenTwoSessionsThanTheHistoryHoldsAreReplaced() throws Exception {
        loseSession();
        for (int i = 0; i <= Limits.KEY_VERSIONS; i++) {
            put("down " + i);
        }

        assertKeepsReturningWith("own");
    }

    @Test
    void editOfAnotherOwnersValueIsReplaced() throws Exception {
        cutOff();
        cluster.await(other.txn().putEphemeral(KEY, bytes("stand-in")).commit());
        put("down");
        loseSession();

        assertKeepsReturningWith("own");
    }

    @Test
    void lastEditDuringTheCutOffIsKept() throws Exception {
        cutOff();
        put("first");
        put("second");
        loseSession();

        assertKeepsReturningWith("second");
    }

    @Test
    void editOfTheServicesOwnPutIsKept() throws Exception {
        cluster.await(own.put(KEY, bytes("put")));
        cutOff();
        put("edited");
        loseSession();

        assertKeepsReturningWith("edited");
    }

    @Test
    void earlierEditReplacesAWriteBetweenTwoSessions() throws Exception {
        put("edited");
        cluster.advance(Duration.ofSeconds(1));
        loseSession();
        put("down");

        assertKeepsReturningWith("edited");
    }

    @Test
    void editDuringTheCutOffReplacesAWriteAfterItsDeletion() throws Exception {
        cutOff();
        put("edited");
        cluster.await(other.delete(KEY));
        put("down");
        loseSession();

        assertKeepsReturningWith("edited");
    }

    @Test
    void updateDuringTheCutOffReplacesAnEdit() throws Exception {
        cutOff();
        put("edited");
        loseSession();
        var _ = registration.update(bytes("updated"));

        assertKeepsReturningWith("updated");
    }

    @Test
    void putOfTheServiceReplacesAnEarlierEdit() throws Exception {
        var _ = other.put(KEY, bytes("edited"));
        cluster.await(own.put(KEY, bytes("put")));
        cluster.advance(Duration.ofSeconds(1));
        loseSession();

        assertKeepsReturningWith("put");
    }

    @Test
    void writeThatFollowsADeletionLastsOnlyForTheSession() throws Exception {
        var _ = other.delete(KEY);
        put("down");
        cluster.advance(Duration.ofSeconds(1));
        loseSession();

        assertKeepsReturningWith("own");
    }
}
