/** The Actuator endpoints. */
@NullMarked
package io.zab.spring.internal.actuate;

import org.jspecify.annotations.NullMarked;
