package io.zab.recipes.latch;

import io.zab.recipes.internal.OnClients;

@OnClients
class LatchOnClientsTest extends LatchTest {}
