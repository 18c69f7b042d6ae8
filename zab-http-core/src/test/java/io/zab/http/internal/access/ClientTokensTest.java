package io.zab.http.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.node.gateway.Rights;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTokensTest {
    private static final String TOKEN = "0123456789abcdef";

    @Test
    void clientLineGrantsItsNamesAndNoHttpRight() {
        Tokens tokens = new Tokens(TOKEN + "\tClient ns=mail, ns=Billing app=shop connections=9 # ns=other\r\n");

        assertThat(tokens.problem()).isNull();
        assertThat(tokens.clientRightsOf(TOKEN))
                .isEqualTo(new Rights(Tokens.fingerprint(TOKEN), List.of("Billing", "mail"), List.of("shop"), 9));
        assertThat(tokens.rightsOf(TOKEN)).isEmpty();
        assertThat(new Tokens(TOKEN + " read,write,admin").clientRightsOf(TOKEN))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client",
                "client ns=",
                "client ns=a,b",
                "client ns=a*",
                "client ns=a admin",
                "admin client ns=a",
                "client ns=a connections=0",
                "client ns=a\n@ client ns=b",
                "client ns=a\n@ read",
                "read\n@ client ns=a\n@ read"
            })
    void invalidOrRepeatedLineGrantsNothing(String rest) {
        Tokens tokens = new Tokens(("@ " + rest).replace("@", TOKEN));

        assertThat(tokens.problem()).contains("line").doesNotContain(TOKEN);
        assertThat(tokens.size()).isZero();
    }
}
