/**
 * {@code braid brokers}: lists and describes brokers, changes their state, and checks whether a restart is safe. Start
 * with {@link io.braid.cli.brokers.BrokersCommand}.
 */
package io.braid.cli.brokers;
