/**
 * Deterministic simulation of a cluster in one thread. The production controller, broker and shard logic runs on a
 * simulated network with simulated clocks and disks, under faults derived from a seed. Oracles, which see the state of
 * the entire cluster, check invariants after every step. Read {@link io.braid.simulation.Simulation} first;
 * docs/internals/simulation.md describes the model and how to replay a seed. Owned by the thread that runs the
 * simulation.
 */
package io.braid.simulation;
