/**
 * Compares how clients find partition leaders while leaders change and nodes fail. Start with
 * {@link io.braid.perf.routing.RoutingCommand}. {@link io.braid.perf.routing.RoutingComparison} computes the statistics
 * and performs no I/O.
 */
package io.braid.perf.routing;
