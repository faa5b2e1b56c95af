/**
 * The feature mix: workloads that use transactions, views, rules, retention, compaction, topic deletion, conditional appends and
 * gateways on the same topics. Read {@link io.braid.chaos.mix.Mix} first. Each workload runs on a dedicated thread.
 */
package io.braid.chaos.mix;
