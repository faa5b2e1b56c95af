/**
 * The REST routes for topics: lists, the topic tree, configuration and partitions. Start with
 * {@link io.braid.broker.http.topic.TopicRoutes}.
 */
package io.braid.broker.http.topic;
