/**
 * {@code braid perf archive}: benchmarks of tiered storage, which use the fleet's client.
 *
 * <p>At their default sizes, {@code capacity} needs 40 GB of disk and {@code replace} 51 GB. The short upload intervals
 * cause more PUTs than the default. Only {@code size} compresses objects, because the other commands write repetitive
 * values. {@code archiveTimerP99Ms} is the delay of a thread that only sleeps, and so shows stalls of the machine.
 */
package io.braid.perf.fleet.archive;
