package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** The testkit knows {@link Zab} only by its name, so this module tests the refusal. */
class TestClusterOfZabTest {
    @RegisterExtension
    final TestExecutionExceptionHandler expectedRefusal = (_, failure) ->
            assertThat(failure).isInstanceOf(ParameterResolutionException.class).hasMessageContaining("Zab.of(");

    @Test
    @ZabCluster
    void refusalNamesZabOf(TestCluster<Zab> cluster) {
        fail("The extension has created " + cluster);
    }
}
