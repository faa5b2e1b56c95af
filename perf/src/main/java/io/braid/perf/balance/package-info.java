/** Observes the automatic balancer on local nodes. Start with {@link io.braid.perf.balance.BalanceCommand}. */
package io.braid.perf.balance;
