/** Carries Micrometer's trace context from a sender to a listener. */
@NullMarked
package io.zab.spring.internal.trace;

import org.jspecify.annotations.NullMarked;
