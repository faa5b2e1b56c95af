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
 *
 * <p>For the memory budgets, a decoded request is charged 48 bytes per array element (160 in Produce and Fetch), and
 * each string its length plus 80 bytes. A Fetch is charged another 320 bytes per partition, until its charge reaches a
 * third of the user's limit. A response is charged twice its encoded size unless its handler has a better estimate.
 * ListGroups, ListTransactions and DescribeLogDirs are charged only when complete, so a broker builds two such
 * responses at a time.
 */
package io.braid.broker.handler;
