/** Gives test contexts a node of their own. Only Spring's test framework loads this package. */
@NullMarked
package io.zab.spring.internal.test;

import org.jspecify.annotations.NullMarked;
