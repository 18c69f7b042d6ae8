/**
 * The operator's port of an embedded node or client, which has no Java API.
 *
 * <p>With this jar and the setting {@code zab.http.address}, a node or client of {@code Zab} or Spring Boot serves probes
 * and metrics. With {@code zab.http.tokens}, a node also serves the live page, the console and the {@code zab} command.
 *
 * <p>The jar's classes, including its renamed copies of Jetty, Jackson and Micrometer, may change in any release.
 */
@NullMarked
package io.zab.http;

import org.jspecify.annotations.NullMarked;
