/** The JSON codec on Jackson. */
@NullMarked
package io.zab.spring.internal.json;

import org.jspecify.annotations.NullMarked;
