/**
 * The nodes under test and the proxies that form their network. {@link io.braid.perf.nodes} starts the processes. Read
 * {@link io.braid.chaos.cluster.BraidMachines} first.
 */
package io.braid.chaos.cluster;
