/**
 * Wires a node together, and starts and stops it. Read {@link io.braid.broker.BraidNode} first, then
 * {@link io.braid.broker.BrokerRole} and {@link io.braid.broker.BrokerComponents}.
 */
package io.braid.broker;
