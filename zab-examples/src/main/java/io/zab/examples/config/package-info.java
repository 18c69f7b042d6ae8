/** A runnable example of the configuration store. */
@NullMarked
package io.zab.examples.config;

import org.jspecify.annotations.NullMarked;
