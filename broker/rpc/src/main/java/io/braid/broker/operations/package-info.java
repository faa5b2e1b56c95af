/**
 * The administrative operations that the command line and the HTTP API share. Start at {@link
 * io.braid.broker.operations.RequestSender}. Operations never block, own no threads or clocks, and fail their futures
 * with Kafka's exceptions.
 *
 * <p>A change that is one Kafka request, such as creating a topic, has no operation here. The command line sends it with
 * Kafka's admin client, which honors every {@code --property}, and HTTP sends it through the gateway.
 */
package io.braid.broker.operations;
