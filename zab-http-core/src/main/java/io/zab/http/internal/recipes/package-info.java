/**
 * HTTP routes for the recipes.
 *
 * <pre>
 *   RecipeRoutes ──▶ LockRoutes   ──▶ RemoteLock
 *                ──▶ QueueRoutes
 *                ──▶ ConfigRoutes
 *                ──▶ WorkRoutes   ──▶ RemoteWorker
 * </pre>
 *
 * <p>Recipes belong to a node's session, and an HTTP client has no session. So a node holds locks, deliveries and
 * workers for its clients, each as a {@code Handle} with a deadline in a bounded {@code HandleTable}. No thread waits
 * for the cluster or for a long poll. Start at {@link io.zab.http.internal.recipes.RecipeRoutes}.
 */
@NullMarked
package io.zab.http.internal.recipes;

import org.jspecify.annotations.NullMarked;
