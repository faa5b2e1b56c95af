/**
 * Deterministic simulation of a cluster in one thread. The shipped controller, broker and shard cores run on a
 * simulated network with simulated clocks and disks, under faults derived from a seed, and invariants are checked after
 * every step. Read {@link io.braid.simulation.Simulation} first; docs/internals/simulation.md describes the model and
 * how to replay a seed. Owned by the thread that runs the simulation.
 */
package io.braid.simulation;
