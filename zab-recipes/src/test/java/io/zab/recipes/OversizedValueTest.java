package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.testkit.cluster.TestCluster;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Encoding stops soon after the limit of a value, so that a huge one cannot exhaust the heap. */
@Timeout(60)
class OversizedValueTest {
    private static final int ROW_CHARS = 1_000;

    record Import(List<String> rows) {}

    private final Codec<Import> codec = Codec.records(Import.class);
    private final TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
        Coordination recipes = Coordination.create();
        builder.mount(recipes.mount());
        return recipes;
    });
    private int visited;

    private final Import huge = new Import(new AbstractList<>() {
        @Override
        public int size() {
            return 5_000;
        }

        @Override
        public String get(int index) {
            visited++;
            return "x".repeat(ROW_CHARS);
        }
    });

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void offerStopsEncodingAtTheLimit() {
        assertStoppedEarly(cluster.get(1).queue("imports", codec).offer(huge));
    }

    @Test
    void typedPutStopsEncodingAtTheLimit() {
        assertStoppedEarly(cluster.get(1).config().as(codec).put("import", huge));
    }

    @Test
    void valueOfExactlyTheLimitIsStored() {
        byte[] value = new byte[Limits.VALUE_BYTES - Integer.BYTES];

        assertThat(cluster.get(1).queue("imports", Codec.bytes()).offer(value).join())
                .isPositive();
    }

    private void assertStoppedEarly(CompletableFuture<?> call) {
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("the limit is " + Limits.VALUE_BYTES);
        assertThat(visited).isLessThan(2 * Limits.VALUE_BYTES / ROW_CHARS);
    }
}
