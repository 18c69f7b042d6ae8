/** The immutable tree of nodes, and the rules of the operations that change it. */
@NullMarked
package io.zab.zookeeper.internal.tree;

import org.jspecify.annotations.NullMarked;
