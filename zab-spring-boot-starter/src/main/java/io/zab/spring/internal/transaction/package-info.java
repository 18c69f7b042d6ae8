/** Ties jobs and listeners to Spring's transactions. It is used only if the application has spring-tx. */
@NullMarked
package io.zab.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
