/**
 * The {@code braid perf} tools, which run nodes as processes and use them over the Kafka protocol. Start with
 * {@link io.braid.perf.Main}. Each tool has its own package and depends on no other tool.
 */
package io.braid.perf;
