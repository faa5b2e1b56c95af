/**
 * The {@code braid} command: starts a node, administers a cluster, and performs everyday client tasks against any
 * Kafka-compatible broker. Start with {@link io.braid.cli.BraidCommand}. Each command has its own subpackage;
 * {@code console}, {@code connection}, {@code operator}, {@code offsets} and {@code settings} hold the shared parts.
 *
 * <p>Exit codes: 0 for success, 1 for failure, 2 for invalid usage or configuration. A failure is reported in one line
 * on standard error. All classes are confined to the main thread unless they state otherwise.
 */
package io.braid.cli;
