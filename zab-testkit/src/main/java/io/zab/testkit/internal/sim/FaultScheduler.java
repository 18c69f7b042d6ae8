package io.zab.testkit.internal.sim;

/** Schedules follow-up faults and quiet periods during the fault phase. */
interface FaultScheduler {
    /** Injects a fault after a delay, unless the fault phase has ended. */
    void after(long nanos, Runnable fault);

    /** Suppresses new faults for the given time. */
    void suppressAll(long nanos);

    /**
     * Suppresses timed faults and faults at failover steps for the given time. The run's {@link FaultTrigger} stays
     * active.
     */
    void suppressUntargeted(long nanos);
}
