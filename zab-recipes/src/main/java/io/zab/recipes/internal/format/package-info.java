/** The values that nodes store and send, with their codecs and checks. This layer uses no other. */
@NullMarked
package io.zab.recipes.internal.format;

import org.jspecify.annotations.NullMarked;
