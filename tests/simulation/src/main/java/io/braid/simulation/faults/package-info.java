/** Faults of processes, machines, disks, clocks and the network. */
package io.braid.simulation.faults;
