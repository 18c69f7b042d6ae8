package io.zab.spring;

/**
 * Published when the node has stopped after a fatal error. It does not recover until the application is restarted.
 *
 * @param cause why the node stopped
 */
public record NodeFailedEvent(Throwable cause) {}
