/**
 * Writes for clients that have no Kafka connection. {@link io.braid.broker.writer.SharedWriter} combines their appends and topic
 * creations into few requests, and {@link io.braid.broker.writer.StreamStore} builds streams on it. Each event loop owns the state of
 * its own clients, so an append changes threads no more often than a Kafka producer's.
 */
package io.braid.broker.writer;
