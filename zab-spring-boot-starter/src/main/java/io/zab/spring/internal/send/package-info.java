/** Carries the messages of a database transaction to their queues. Not API. */
@NullMarked
package io.zab.spring.internal.send;

import org.jspecify.annotations.NullMarked;
