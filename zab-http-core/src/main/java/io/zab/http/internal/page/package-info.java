/**
 * The live page, which each node and {@code demo --web} serve. Its HTML, CSS and JavaScript are resources of this
 * package. The browser polls for a {@link io.zab.http.internal.page.PageState} and only draws it.
 *
 * <pre>
 *   ZabNode ──▶ NodeReport ──▶ NodeCards, FailoverHistory ──┐
 *          └──▶ TrafficHistory ─────────────────────────────┴──▶ PageState ──▶ PageRoutes
 * </pre>
 *
 * <p>{@link io.zab.http.internal.page.NodePage} builds the state from one node's report. The demo builds it from the reports
 * of all nodes.
 */
@NullMarked
package io.zab.http.internal.page;

import org.jspecify.annotations.NullMarked;
