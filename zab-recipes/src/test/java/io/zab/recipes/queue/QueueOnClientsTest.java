package io.zab.recipes.queue;

import io.zab.recipes.internal.OnClients;
import org.junit.jupiter.api.Nested;

@OnClients
class QueueOnClientsTest {
    @Nested
    class QueueScenarioCases extends QueueScenarioTest {}

    @Nested
    class OfferAndOptionsCases extends OfferAndOptionsTest {}

    @Nested
    class CrashScenarioCases extends CrashScenarioTest {}

    @Nested
    class KeyChangeCases extends KeyChangeTest {}

    @Nested
    class TraceCases extends TraceTest {}

    @Nested
    class TimedOfferCases extends TimedOfferTest {}

    @Nested
    class ConsumerScenarioCases extends ConsumerScenarioTest {}

    @Nested
    class TakingAheadCases extends TakingAheadTest {}
}
