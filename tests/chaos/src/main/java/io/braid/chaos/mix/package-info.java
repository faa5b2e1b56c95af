/**
 * The feature mix: workloads that use transactions, views, rules, retention, compaction, topic deletion, conditional appends and
 * gateways on the same topics. Read {@link io.braid.chaos.mix.Mix} first. Each workload runs on a dedicated thread.
 *
 * <p>The checker computes the earliest time at which each record may be removed. Until then, every poll that covers its
 * offset must return it. A slow machine therefore leaves less to check, but causes no false violations.
 *
 * <p>A late response or a deposed leader can deliver a record that its queue has already finished, so a repeated
 * delivery is not a violation. A worker rejects every record whose acknowledgment was confirmed, or whose key has
 * advanced. The rejection creates a dead letter only if the current leader still offers the record, and the checker
 * reports that letter.
 */
package io.braid.chaos.mix;
