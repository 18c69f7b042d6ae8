package io.zab.recipes.counter;

import io.zab.recipes.internal.OnClients;

@OnClients
class CounterOnClientsTest extends CounterTest {}
