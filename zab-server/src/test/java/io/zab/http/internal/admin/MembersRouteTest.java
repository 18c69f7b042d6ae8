package io.zab.http.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NotAppliedException;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.runtime.WrongLeaderException;
import io.zab.server.kv.FakeNode;
import io.zab.server.kv.KvStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class MembersRouteTest {
    private static int statusAfter(NotAppliedException refusal) throws IOException {
        FakeNode node = new FakeNode(new KvStore());
        node.failWith(refusal);
        try (HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0))) {
            server.serve(
                    new MembersRoute(node, true),
                    (_, _) -> new Gate.Decision(null, new Gate.Token("0", true, false, true)));
            try (RawClient client = new RawClient(server.address().getPort())) {
                return client.ask("POST /members?add=4").status();
            }
        }
    }

    @Test
    void statusOfARefusalDoesNotDependOnItsWords() throws IOException {
        assertThat(statusAfter(new WrongLeaderException("no", false))).isEqualTo(421);
        assertThat(statusAfter(new WrongLeaderException("no", true))).isEqualTo(503);
        assertThat(statusAfter(new NotAppliedException("at the next leader"))).isEqualTo(409);
    }
}
