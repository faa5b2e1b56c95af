/**
 * Connects the shards of a broker to an object store, for tiered storage, backup and restore.
 *
 * <p>The successor of a failed replica joins the ISR after it has copied the shard's state, indexes and unarchived
 * records. It then downloads the records within local retention in the background.
 *
 * <p>Before a shard moves from an in-sync replica, the leader sends its local segments and verifies the blocks that it
 * keeps of older objects; it sends those blocks too if the object is damaged. Before it deletes a rewritten object, it
 * verifies the replacement. Replicas also check their catalogs after an election or a failed read. From
 * {@code metadata.version} 15, they refill an emptied bucket once all running brokers see it. An emptied directory must
 * be adopted first, because it may be a bare mount point.
 */
package io.braid.broker.archive;
