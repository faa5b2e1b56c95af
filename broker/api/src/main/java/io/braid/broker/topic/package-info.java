/**
 * Handlers that create, change, delete and summarize topics.
 *
 * <p>Read {@link io.braid.broker.topic.TopicCreator} first. Handlers run on network event loops and must not block.
 */
package io.braid.broker.topic;
