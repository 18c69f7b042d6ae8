/** The file of an exported tree, and its import. */
@NullMarked
package io.zab.zookeeper.internal.migration;

import org.jspecify.annotations.NullMarked;
