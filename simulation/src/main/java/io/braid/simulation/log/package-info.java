/**
 * Runs the production log, with its recovery, merges, compaction and snapshots, on simulated disks. Read
 * {@link io.braid.simulation.log.LogSimulation} first. Everything is owned by the simulation's thread.
 */
package io.braid.simulation.log;
