/**
 * Deletion of topics that have been empty for as long as a rule says.
 *
 * <p>{@link io.braid.broker.empty.EmptyTopics} is the class to read first. Every broker watches what it has of such topics
 * ({@link io.braid.broker.empty.EmptySince}). The leader of a topic's first partition decides: it has the leaders of all the topic's shards take
 * no more writes for it, each of which checks that nothing is there, and only then asks the controllers to delete it, naming the leaders. These
 * refuse if one of the shards is led otherwise by then. So whatever dies or is late, no record that was acknowledged goes.
 */
package io.braid.broker.empty;
