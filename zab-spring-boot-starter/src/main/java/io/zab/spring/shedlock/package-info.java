/** Runs ShedLock's locks on zab. */
@NullMarked
package io.zab.spring.shedlock;

import org.jspecify.annotations.NullMarked;
