/**
 * A replicated record's entries as JSON, and their routes. The conversion works from a layout alone, so {@code zab map} also uses it
 * for backups.
 *
 * <pre>
 *   RecordRoutes ──▶ RecordList, EntryPage, ExportLines, ChangeReader ──▶ EntryJson ──▶ ValueReader, ValueWriter ──▶ Scalars
 * </pre>
 *
 * <p>{@code RecordRoutes} reaches a record through {@code RecordEntries}, which reads an immutable state as bytes and writes bytes in an
 * ordinary update. {@code MapLayout} builds a codec from a layout, out of the parts of the real codecs, and {@code EntryJson} turns its
 * values into JSON. So {@code zab map export} reads a backup without the application's classes.
 */
@NullMarked
package io.zab.http.internal.records;

import org.jspecify.annotations.NullMarked;
