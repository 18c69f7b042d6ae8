/** Measures many clients, and clients beside a busy neighbour, on three servers behind one TCP balancer. */
@NullMarked
package io.zab.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
