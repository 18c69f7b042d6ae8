package io.zab.recipes.barrier;

import io.zab.recipes.internal.OnClients;

@OnClients
class BarrierOnClientsTest extends BarrierTest {}
