package org.springframework.modulith.events.support;

/** Stands in for the advice of Spring Modulith, whose jars would configure themselves in every test application. */
public final class CompletionRegisteringAdvisor {
    private CompletionRegisteringAdvisor() {}

    public static void invoke(Runnable listener) {
        listener.run();
    }
}
