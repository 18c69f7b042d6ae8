/**
 * A replicated record's entries as JSON, and their routes. The conversion works from a layout alone, so {@code zab map} also uses it
 * for backups.
 *
 * <pre>
 *   RecordRoutes ──▶ RecordList, EntryPage, ExportLines, ChangeReader ──▶ EntryJson ──▶ ValueReader, ValueWriter ──▶ Scalars
 * </pre>
 */
@NullMarked
package io.zab.http.internal.records;

import org.jspecify.annotations.NullMarked;
