/**
 * A seeded, schema-driven fuzzer. It starts a node with a 256 MB heap on the loopback interface and sends it Kafka requests, vendor requests,
 * SASL messages, record batches and HTTP requests. Configuration and PEM files are parsed in the fuzzer's own process.
 *
 * <p>Read {@link io.braid.broker.fuzz.Fuzzer} first. One thread generates and sends all cases; the node's log and the well-behaved client have
 * their own threads.
 */
package io.braid.broker.fuzz;
