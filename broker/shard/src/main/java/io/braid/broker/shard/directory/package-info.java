/** The log directories of a broker, and the shards in each. */
package io.braid.broker.shard.directory;
