package io.zab.examples.tools.demo;

/**
 * A write with an unknown outcome.
 *
 * @param key the key written
 * @param node the node that the write was sent to
 * @param killed whether that node was killed while the write was in flight, the only acceptable cause
 * @param why the response or error that the client saw
 */
record Unknown(String key, int node, boolean killed, String why) {
    @Override
    public String toString() {
        return "unknown outcome of " + key + " at node " + node + ", which was " + (killed ? "" : "not ")
                + "killed meanwhile: " + why;
    }
}
