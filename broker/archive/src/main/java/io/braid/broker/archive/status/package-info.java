/**
 * Collects the state of the archives for operators, and forecasts when deleted records are erased.
 *
 * <p>Limitations: {@code braid storage status} forecasts erasure for the entire cluster, not for one topic.
 */
package io.braid.broker.archive.status;
