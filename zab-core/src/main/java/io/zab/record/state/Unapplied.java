package io.zab.record.state;

/** The writes that a command has seen on top of a state which does not have them yet. */
public interface Unapplied {
    /** Returns whether they decide a key's value. */
    boolean writes(int map, Key key);

    /** Returns a map with them. Their entries have the revision 0. */
    Tree entries(int map);
}
