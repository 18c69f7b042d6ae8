package io.zab.http.internal.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HandleTableTest {
    private final HandleTable<Counted> table = new HandleTable<>(1, "receipt", 2);

    private static final class Counted extends Handle {
        int expired;

        Counted(Duration keep) {
            super("name", keep);
        }

        @Override
        void expire() {
            expired++;
        }
    }

    @Test
    void fullTableRejectsAHandleUntilOneEnds() {
        Counted first = new Counted(Duration.ofDays(1));
        table.add(first);
        table.add(new Counted(Duration.ofDays(1)));
        assertThatThrownBy(() -> table.add(new Counted(Duration.ofDays(1)))).hasMessageContaining("limit of 2");

        first.end();

        assertThat(table.add(new Counted(Duration.ofDays(1)))).startsWith("1-");
        assertThat(first.expired).isZero();
    }

    @Test
    void handleExpiresOnceAndCannotBeRenewedAfterwards() {
        Counted handle = new Counted(Duration.ZERO);
        String id = table.add(handle);

        table.sweep();
        table.sweep();

        assertThat(handle.expired).isOne();
        assertThat(handle.keepFor(Duration.ofDays(1))).isFalse();
        assertThatThrownBy(() -> table.get("name", id)).hasMessageContaining("has expired");
    }

    @Test
    void idIsValidOnlyWithItsName() {
        String id = table.add(new Counted(Duration.ofDays(1)));

        assertThatThrownBy(() -> table.get("other", id)).hasMessageContaining("another name");
    }
}
