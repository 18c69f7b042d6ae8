package io.zab.recipes.election;

import io.zab.recipes.internal.OnClients;

@OnClients
class ElectionOnClientsTest extends LeaderWatchTest {}
