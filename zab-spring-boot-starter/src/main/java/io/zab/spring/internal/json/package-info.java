/** JSON codecs on Jackson 2 and Jackson 3. */
@NullMarked
package io.zab.spring.internal.json;

import org.jspecify.annotations.NullMarked;
