/**
 * Benchmarks Braid against Apache Kafka by running the other {@code braid perf} commands one after the other, each in a
 * separate process. Start with {@link io.braid.perf.compare.CompareCommand}; the resource workloads.txt
 * defines the workloads. Single-threaded.
 */
package io.braid.perf.compare;
