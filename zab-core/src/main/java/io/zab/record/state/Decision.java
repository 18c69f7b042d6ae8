package io.zab.record.state;

/**
 * The result of a {@link Patch}.
 *
 * @param map the position of the first map that has made it stale or blocked; otherwise -1
 */
public record Decision(Verdict verdict, int map) {
    static final Decision WON = new Decision(Verdict.WON, -1);
    static final Decision ORPHANED = new Decision(Verdict.ORPHANED, -1);
    static final Decision RENEWED = new Decision(Verdict.RENEWED, -1);
}
