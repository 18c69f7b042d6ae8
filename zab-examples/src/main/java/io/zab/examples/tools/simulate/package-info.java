/**
 * Long runs of the testkit's simulator, with progress output and a report for each failure.
 *
 * <pre>
 *   LongRun ──▶ Campaign (testkit) ──▶ Failures ──▶ a file per failed seed: trace, shrunk run, replay command
 *      └─ periodic progress on stderr
 * </pre>
 *
 * <p>Start at {@link io.zab.examples.tools.simulate.LongRun}. Besides the campaign's threads, one thread reports
 * progress and one shrinks failures. All end with the run.
 */
@NullMarked
package io.zab.examples.tools.simulate;

import org.jspecify.annotations.NullMarked;
