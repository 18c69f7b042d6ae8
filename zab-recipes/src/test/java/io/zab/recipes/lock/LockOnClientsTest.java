package io.zab.recipes.lock;

import io.zab.recipes.internal.OnClients;

@OnClients
class LockOnClientsTest extends StuckHolderTest {}
