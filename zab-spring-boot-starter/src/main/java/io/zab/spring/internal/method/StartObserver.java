package io.zab.spring.internal.method;

import java.util.List;

/** A bean that learns the methods' jobs and consumers. It keeps Micrometer's optional types out of their start. */
interface StartObserver {
    /** Receives all that run, which replace those of an earlier start. */
    void onStarted(List<Binding.Running> started);
}
