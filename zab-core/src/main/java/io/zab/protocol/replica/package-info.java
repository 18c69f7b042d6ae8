/**
 * Decides whether this node's state is right, by comparing it with the other replicas (rules C4 to C7 and C11 to C16). Internal, and as pure as
 * {@code io.zab.protocol}. The log is the same on all nodes, but a state machine that is not deterministic, a bad release or a bad disk can
 * still give one of them another state.
 *
 * <p>A comparison consists of log records. After {@code Prepare} and its replies, {@code Compare} makes every node hash its state at one
 * position. Each proposes its hashes, so all nodes read the same reports. A node hashes three things:
 *
 * <ul>
 *   <li>the <em>digest</em>, which is cheap if the state machine defines its own, and otherwise the hash of the snapshot;
 *   <li>the <em>contents</em>: the snapshot, or the rows of a database. They can be large;
 *   <li>the <em>writes</em> of a scanned database, as a running sum. A different sum only brings the next scan forward.
 * </ul>
 *
 * <p>A node is <em>outvoted</em> if a majority of the voters shares another own digest and, where they were hashed, other contents. For a
 * scanned database, other rows suffice. Any other difference is only reported.
 *
 * <pre>
 *   kind        hashes    started by                         effect on an outvoted node
 *   DIGESTS     digests   the schedule                       It asks for FULL.
 *   SCAN        contents  the schedule, after writes         It is suspended.
 *   FULL        contents  an operator, a repair, that node   It is suspended.
 *   FORCED      contents  a forced repair                    The same, but suspended nodes have a say.
 *   START       digests   a new process                      It asks for START_FULL.
 *   START_FULL  contents  a new or disputed process          It is suspended.
 * </pre>
 *
 * <p>Only a node whose standing is {@code SERVING} answers requests. It votes and stores the log in every standing.
 *
 * <pre>
 *   from        to          when
 *   UNCHECKED   SERVING     The comparison at its start does not contradict it, or it has no own digest.
 *   UNCHECKED   DISPUTED    All serving voters contradict it, but they are no majority.
 *   SERVING     DISPUTED    Voters have applied a command that failed here with an exception.
 *   any         SUSPENDED   It is outvoted in a comparison of the contents. This outlasts a restart.
 *   DISPUTED    SERVING     A later comparison accepts its state, or it is repaired.
 *   SUSPENDED   SERVING     A majority has its digest or rows again, or it is repaired.
 * </pre>
 *
 * <p>Start with {@code ReplicaControl}, which follows the records and changes the standing. {@code Comparison} collects one comparison's
 * reports, {@code Verdicts} decides which nodes are right, and {@code ComparisonHistory} keeps what outlasts it. {@code ComparisonPlanner} and
 * {@code StartCheck} decide when one is due. {@code PublishedResults} is what operators see, and {@code StoredVerdict} what the next
 * process finds. {@code FailureVotes} needs no comparison: it asks the voters about single commands, in notes.
 */
@NullMarked
package io.zab.protocol.replica;

import org.jspecify.annotations.NullMarked;
