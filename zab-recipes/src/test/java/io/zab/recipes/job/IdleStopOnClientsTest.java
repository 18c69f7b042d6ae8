package io.zab.recipes.job;

import io.zab.recipes.internal.OnClients;

@OnClients
class IdleStopOnClientsTest extends IdleStopTest {}
