/** Measures zab-sqlite beside one unreplicated SQLite file. */
@NullMarked
package io.zab.benchmarks.sqlite;

import org.jspecify.annotations.NullMarked;
