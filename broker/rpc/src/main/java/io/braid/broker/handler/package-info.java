/**
 * The request handlers, one class per Kafka API.
 *
 * <p>Read {@link io.braid.broker.handler.ApiHandler} first, then {@link io.braid.broker.handler.HandlerTable}, which
 * holds a node's handlers and derives the supported APIs and versions from them. Metadata handlers read the image from
 * a {@link io.braid.broker.handler.MetadataSource}, convert it to the generated response classes, and submit commands
 * to the source.
 *
 * <p>Handlers are called on network event loops and must not block. They hold no per-request state, and all event loops
 * use them concurrently. Expensive responses, such as a list of a million topics, are built on the handler's background
 * executor.
 */
package io.braid.broker.handler;
