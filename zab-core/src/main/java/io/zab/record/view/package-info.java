/**
 * The maps and sets that a record's methods see. Internal and pure. Every operation of {@code MapView} goes
 * through the few methods of {@code Entries}, which note what was read and written.
 */
@NullMarked
package io.zab.record.view;

import org.jspecify.annotations.NullMarked;
