/** Topics over HTTP: lists, levels of a tree, settings and partitions. {@link io.braid.broker.http.topic.TopicRoutes} first. */
package io.braid.broker.http.topic;
