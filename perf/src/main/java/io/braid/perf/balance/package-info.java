/**
 * Observes the automatic balancer on local nodes. Start with {@link io.braid.perf.balance.BalanceCommand}.
 *
 * <p>A peak is the busiest broker's load divided by the mean. {@code leaderPeak} counts only producers' bytes, and
 * {@code trafficPeak} adds replication. Each command needs 6 GB of disk.
 */
package io.braid.perf.balance;
