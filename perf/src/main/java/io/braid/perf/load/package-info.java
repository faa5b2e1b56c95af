/**
 * Produce and consume workloads that run with either client library against any Kafka-compatible broker: {@code braid
 * perf produce}, {@code consume}, {@code end-to-end}, {@code spread} and {@code soak}. Start with
 * {@link io.braid.perf.load.ProduceLoadCommand}; docs/internals/measuring.md describes the methods. Each command sends
 * on one thread and uses another to consume concurrently.
 */
package io.braid.perf.load;
