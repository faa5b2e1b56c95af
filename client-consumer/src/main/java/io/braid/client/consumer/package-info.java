/**
 * A consumer for Braid and Kafka clusters, with manual assignment or group membership, and with polling or handlers.
 * Read {@link io.braid.client.consumer.Consumer} first; {@code ConsumerParts} connects its components. {@code Fetcher}
 * decides what to fetch and buffers the data, without using a thread, socket or clock. {@code FetchLoop} sends the
 * requests on the client's event loop. {@code PollDelivery} and {@code PushDelivery} deliver records on application threads.
 * {@code SharedFetcher} is the lock between them.
 *
 * <p>{@link io.braid.client.consumer.ShareConsumer} reads queues. {@code ShareLoop} runs on the event loop,
 * {@code ShareWorker} on the handler threads, and {@code RecordLocks} passes records and outcomes between them.
 */
package io.braid.client.consumer;
