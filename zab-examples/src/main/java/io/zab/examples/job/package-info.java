/** A runnable example of a scheduled job. */
@NullMarked
package io.zab.examples.job;

import org.jspecify.annotations.NullMarked;
