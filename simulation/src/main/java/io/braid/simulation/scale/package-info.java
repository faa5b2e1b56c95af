/**
 * Measures how metadata scales. Runs the production state machine, image, deltas, snapshots, watches and routing tables
 * at cluster sizes that no test machine could host, with modeled links and CPUs. Read
 * {@link io.braid.simulation.scale.ScaleCommand} first, then {@link io.braid.simulation.scale.ScaleRun};
 * docs/internals/simulation.md explains which parts are production code and which are modeled. Owned by the calling
 * thread.
 */
package io.braid.simulation.scale;
