package io.zab.testkit.sim;

import io.zab.protocol.NoOpEffects;

/**
 * Effects that do nothing.
 *
 * @deprecated the simulator no longer uses this class
 */
@Deprecated
public class UnheededEffects extends NoOpEffects {}
