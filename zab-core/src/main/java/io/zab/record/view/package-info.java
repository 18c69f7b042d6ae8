/**
 * The maps and sets that a record's methods see. Internal and pure. Every operation of {@code MapView} goes
 * through the few methods of {@code Entries}, which note what was read and written.
 *
 * <p>Start reading at {@link io.zab.record.view.Workspace}, which gives one run of a function a {@code Draft} for each map. A draft
 * collects that map's read set and write set. A read outside an update gets {@code Frozen} entries from {@code Views} instead.
 */
@NullMarked
package io.zab.record.view;

import org.jspecify.annotations.NullMarked;
