/**
 * Wires a node together, and starts and stops it. Read {@link io.braid.broker.BraidNode} first, then
 * {@link io.braid.broker.BrokerRole}.
 */
package io.braid.broker;
