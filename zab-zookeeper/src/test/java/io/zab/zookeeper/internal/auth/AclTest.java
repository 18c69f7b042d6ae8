package io.zab.zookeeper.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AclTest {
    /** A hash map needs the order to search a bucket in logarithmic time. */
    @Test
    void aclsWithCollidingHashCodesHaveATotalOrder() {
        List<Acl> acls = IntStream.range(256, 512)
                .mapToObj(n -> Integer.toBinaryString(n).replace("0", "Aa").replace("1", "BB"))
                .map(user -> Acl.of(List.of(new AclEntry(AclEntry.ALL, new Id("sasl", user)))))
                .toList();
        TreeSet<Acl> sorted = new TreeSet<>(acls);

        assertThat(acls.stream().map(Acl::hashCode).distinct()).hasSize(1);
        assertThat(sorted).hasSize(256);
        assertThat(sorted.add(Acl.of(acls.get(7).entries()))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void shortAndLongListsGrantTheSame(int otherEntries) {
        List<AclEntry> entries = new ArrayList<>(List.of(
                new AclEntry(AclEntry.READ, new Id("sasl", "ann")),
                new AclEntry(AclEntry.WRITE, new Id("sasl", "ann")),
                new AclEntry(AclEntry.CREATE, new Id("sasl", "bob")),
                new AclEntry(AclEntry.DELETE, new Id("x509", "CN=ann"))));
        IntStream.range(0, otherEntries)
                .forEach(n -> entries.add(new AclEntry(AclEntry.ALL, new Id("digest", n + ":hash"))));
        Acl acl = Acl.of(entries);

        assertThat(granted(acl, "sasl", "ann")).isEqualTo(AclEntry.READ | AclEntry.WRITE);
        assertThat(granted(acl, "sasl", "super")).isEqualTo(AclEntry.READ | AclEntry.WRITE | AclEntry.CREATE);
        assertThat(granted(acl, "x509", "CN=ann")).isEqualTo(AclEntry.DELETE);
        assertThat(granted(acl, "x509", "ann")).isZero();
        assertThat(granted(acl, "super", "")).isEqualTo(AclEntry.ALL);
    }

    private static int granted(Acl acl, String scheme, String id) {
        Identities caller = new Identities(List.of(new Id(scheme, id)));
        return IntStream.of(1, 2, 4, 8, 16).filter(bit -> caller.may(bit, acl)).sum();
    }
}
