/** Shipped nodes on simulated machines, and the interface of the workloads that use them. */
package io.braid.simulation.cluster;
