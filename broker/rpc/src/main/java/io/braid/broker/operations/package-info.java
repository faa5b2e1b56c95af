/**
 * The administrative operations that the command line and the HTTP API share. Start at {@link
 * io.braid.broker.operations.RequestSender}. Operations never block, own no threads or clocks, and fail their futures
 * with Kafka's exceptions.
 */
package io.braid.broker.operations;
