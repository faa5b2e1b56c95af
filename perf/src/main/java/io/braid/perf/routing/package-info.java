/**
 * Compares how clients find partition leaders while leaders change and nodes fail. Start with
 * {@link io.braid.perf.routing.RoutingCommand}. {@link io.braid.perf.routing.RoutingComparison} computes the statistics
 * and performs no I/O.
 *
 * <p>{@code staleP50Ms} is the time until the client knows of a leader change, and {@code extraP50Ms} the latency that
 * a change adds to its slowest record. The {@code alone} fields are measured while the controller is down, and the
 * {@code oldMap} fields after all leaders changed while the client was idle.
 */
package io.braid.perf.routing;
