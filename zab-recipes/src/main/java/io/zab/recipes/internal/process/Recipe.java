package io.zab.recipes.internal.process;

/** The recipes whose first use loads so much code that a node loads it ahead. */
public enum Recipe {
    /** Also semaphores and elections. */
    LOCK,
    QUEUE,
    JOB,
    WORK_GROUP
}
