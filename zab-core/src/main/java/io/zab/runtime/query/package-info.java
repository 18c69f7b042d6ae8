/** Long reads that run beside the apply thread, for {@link io.zab.Mount#query}. Internal. */
@NullMarked
package io.zab.runtime.query;

import org.jspecify.annotations.NullMarked;
