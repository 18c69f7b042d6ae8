package io.zab.zookeeper.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Id;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IpRangeTest {
    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, 10.1.2.3, true",
        "10.1.2.3, 10.1.2.2, false",
        "10.1.2.3/31, 10.1.2.2, true",
        "10.9.9.9/8, 10.200.0.1, true",
        "10.0.0.0/9, 10.128.0.0, false",
        "1.2.3.4/0, 255.255.255.255, true",
        "0.0.0.0/0, ::1, false",
        "::/0, 1.2.3.4, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "FE80::/10, febf:0:0:0:0:0:0:1, true",
        "fe80::/10, fec0:0:0:0:0:0:0:1, false",
        "1:2:3:4::/64, 1:2:3:4:ffff:0:0:1, true",
        "1:2:3:4::/65, 1:2:3:4:8000:0:0:0, false",
        "1:2:3:4::/65, 1:2:3:4:7fff:0:0:0, true",
        "1::2/127, 1:0:0:0:0:0:0:3, true",
        "1::2/128, 1:0:0:0:0:0:0:3, false"
    })
    void entryMatchesTheAddressesThatShareItsPrefix(String range, String address, boolean expected) {
        Acl acl = Acl.of(List.of(new AclEntry(AclEntry.READ, new Id("ip", range))));

        assertThat(new Identities(List.of(new Id("ip", address))).may(AclEntry.READ, acl))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "1.2.3",
                "1.2.3.4.5",
                "1.2.3.256",
                "1.2..4",
                "1.2.3.-4",
                "1.2.3.٤",
                "1.2.3.4/",
                "1.2.3.4/33",
                "1.2.3.4/8/8",
                "::/129",
                ":::",
                "1::2::3",
                "12345::",
                "g::",
                "1:2:3:4:5:6:7",
                "1:2:3:4::5:6:7:8",
                "::1.2.3.4",
                "fe80::1%eth0"
            })
    void rejectsMalformedText(String text) {
        assertThat(IpRange.parse(text)).isNull();
    }
}
