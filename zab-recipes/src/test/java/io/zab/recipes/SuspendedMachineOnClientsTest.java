package io.zab.recipes;

import io.zab.recipes.internal.OnClients;

@OnClients
class SuspendedMachineOnClientsTest extends SuspendedMachineTest {}
