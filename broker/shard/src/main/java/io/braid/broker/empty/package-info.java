/**
 * Deletes topics that have been empty for the time that a prefix rule specifies.
 *
 * <p>Start with {@link io.braid.broker.empty.EmptyTopics}. Every broker tracks its replicas of such topics
 * ({@link io.braid.broker.empty.EmptySince}), and the leader of a topic's first partition runs the deletion. It asks
 * the leaders of all the topic's shards to verify that the topic is empty and to stop accepting writes for it. Only
 * then does it ask the controllers to delete the topic, naming those leaders. The controllers reject the command if any
 * of the shards has changed leader since. As a result, no failure or delay can lose an acknowledged record.
 */
package io.braid.broker.empty;
