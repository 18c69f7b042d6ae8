/**
 * Keeps a release from misreading what another release has written with a record codec. Internal.
 *
 * <table>
 *   <caption>Where layouts are kept</caption>
 *   <tr><th>The data<th>Its layouts<th>Class
 *   <tr><td>The commands in the log<td>One {@code LayoutFile} for each mount<td>{@code LayoutFiles} at a start,
 *       {@code MountLayouts} at an activation
 *   <tr><td>A snapshot, or a backup with a log<td>{@code StoredLayouts} at its end, or {@code OldLayoutFiles}<td>{@code SnapshotLayouts}
 *   <tr><td>A command for other nodes<td>A note on each link<td>{@code LayoutGuard}
 * </table>
 *
 * <p>{@code LayoutCheck} compares a stored layout with this release's, and words the refusal. {@code io.zab.codec} derives a
 * layout from a class, and knows which changes are safe.
 */
@NullMarked
package io.zab.runtime.layout;

import org.jspecify.annotations.NullMarked;
