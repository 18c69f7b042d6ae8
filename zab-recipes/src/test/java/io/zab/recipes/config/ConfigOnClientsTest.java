package io.zab.recipes.config;

import io.zab.recipes.internal.OnClients;
import org.junit.jupiter.api.Nested;

@OnClients
class ConfigOnClientsTest {
    @Nested
    class WatchCases extends WatchTest {}

    @Nested
    class EphemeralKeyCases extends EphemeralKeyTest {}
}
