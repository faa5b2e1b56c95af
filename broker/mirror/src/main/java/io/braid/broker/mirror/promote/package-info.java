/**
 * The pure core that carries a promotion through its phases. Start with {@link io.braid.broker.mirror.promote.Promoter}.
 * Owned by the driver thread.
 *
 * <p>Limitations: A promotion waits for offsets in open transactions at the source. For a group's first offset in a
 * partition, it checks at most 10,000 partitions, and 2,000,000 pairs of a group and a partition. A promotion's
 * duration grows with the number of group offsets and of recently written partitions. Idle partitions count only if the
 * source is Kafka, or if a shard changes its leader during the promotion.
 */
package io.braid.broker.mirror.promote;
