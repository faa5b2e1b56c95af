/**
 * Runs the production log, with its recovery, merges, compaction and snapshots, on simulated disks. Read
 * {@link io.braid.simulation.log.LogSimulation} first. Everything is owned by the simulation's thread.
 *
 * <p>After a kill, a power loss or an I/O error, the log must recover a prefix that includes all flushed entries, and
 * report no corruption. A full disk must reject operations without failing the directory. After a bit flips, the log
 * must return no wrong record, report any loss, and lose nothing to a corrupt index.
 *
 * <p>After every recovery and truncation, and at random, {@code LogOracle} compares records, offsets, epochs,
 * producers, transactions and a scan with a list of the entries. Every clean shutdown of an undamaged log must pass
 * {@code braid log verify}. After the faults, both logs must converge.
 */
package io.braid.simulation.log;
