package io.zab.server.zookeeper.export;

import java.util.List;

/**
 * The result of an export.
 *
 * @param zxid the last zxid that the source had stored
 * @param nodes the exported nodes, including the root and {@code /zookeeper}
 * @param warnings sentences for the operator, which may quote the source's paths and ACL schemes
 */
record ExportReport(long zxid, long nodes, long skippedEphemeralNodes, long skippedQuotas, List<String> warnings) {}
