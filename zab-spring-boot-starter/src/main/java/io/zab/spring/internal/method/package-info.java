/** Finds and runs the methods that are jobs or queue consumers. */
@NullMarked
package io.zab.spring.internal.method;

import org.jspecify.annotations.NullMarked;
