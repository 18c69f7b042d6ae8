package io.zab.embedded.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class OwnIdTest {
    /** A machine on which only {@code localHost} resolves. */
    private record Machine(String name, String localHost) implements OwnId.Machine {
        @Override
        public boolean hasAddressOf(String host) throws UnknownHostException {
            if (!host.equals(localHost)) {
                throw new UnknownHostException(host);
            }
            return true;
        }
    }

    @Test
    void podFindsItsEntryBeforeAnyNameResolves() {
        assertThat(OwnId.find("1=app-10.app.svc:1,2=App-1.app.svc.:1,3=app-2.app.svc:1", new Machine("app-1", "")))
                .isEqualTo(2);
    }

    @Test
    void qualifiedNameMatchesItsShortFormButNoOtherDomain() {
        assertThat(OwnId.find("1=a.west:1,2=a:1", new Machine("a.east", ""))).isEqualTo(2);
    }

    @Test
    void entryIsFoundByAddress() {
        assertThat(OwnId.find("1=10.0.0.1:1,7=10.0.0.7:1", new Machine("10", "10.0.0.7")))
                .isEqualTo(7);
    }

    @Test
    void singleEntryIsRefusedBecauseEveryReplicaCouldMatchIt() {
        assertThatThrownBy(() -> OwnId.find("1=localhost:1", new Machine("a", "localhost")))
                .hasMessageContainingAll("set zab.id", "zab.standalone=true");
    }

    @Test
    void noMatchNamesTheKey() {
        assertThatThrownBy(() -> OwnId.find("1=a:1,2=c:1", new Machine("b", "")))
                .hasMessageContainingAll("zab.id", "no entry", "(b)");
    }

    @Test
    void staleAddressThatContradictsTheNameIsAnError() {
        assertThatThrownBy(() -> OwnId.find("1=a:1,2=b:1", new Machine("a", "b")))
                .hasMessageContainingAll("zab.id", "several", "1=a:1", "2=b:1");
    }

    @Test
    void invalidListNamesTheKey() {
        assertThatThrownBy(() -> OwnId.find("1=a", new Machine("a", ""))).hasMessageContainingAll("zab.peers", "port");
    }
}
