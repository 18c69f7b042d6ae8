package io.zab.testkit.history;

import java.math.BigInteger;

/**
 * A node of the search: the operations linearized so far and the resulting state.
 *
 * @param point the state and the linearized operations that have a response
 * @param used the linearized operations with an unknown outcome, as a bit set
 */
record Configuration<S>(Point<S> point, BigInteger used) {
    /**
     * The part of a configuration that does not depend on which unknown operations were used.
     *
     * @param state the state of the key
     * @param done the slots of the open, answered operations that have been linearized
     */
    record Point<S>(S state, BigInteger done) {}

    static <S> Configuration<S> of(S state, BigInteger done, BigInteger used) {
        return new Configuration<>(new Point<>(state, done), used);
    }

    S state() {
        return point.state;
    }

    BigInteger done() {
        return point.done;
    }
}
