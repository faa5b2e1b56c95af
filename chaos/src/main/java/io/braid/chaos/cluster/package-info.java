/**
 * The nodes that are broken, and the network between them as proxies; what starts them is {@link io.braid.perf.nodes}. Read {@link
 * io.braid.chaos.cluster.BraidMachines} first.
 */
package io.braid.chaos.cluster;
