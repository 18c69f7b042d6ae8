package io.zab.recipes.work;

import io.zab.recipes.internal.OnClients;
import org.junit.jupiter.api.Nested;

@OnClients
class WorkOnClientsTest {
    @Nested
    class WorkFailoverCases extends WorkFailoverTest {}

    @Nested
    class NamedWorkerCases extends NamedWorkerTest {}

    @Nested
    class WorkGroupCases extends WorkGroupTest {}

    @Nested
    class WorkerCases extends WorkerTest {}
}
