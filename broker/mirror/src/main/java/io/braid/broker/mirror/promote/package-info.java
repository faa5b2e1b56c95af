/**
 * The pure core that carries a promotion through its phases. Start with {@link io.braid.broker.mirror.promote.Promoter}.
 * Owned by the driver thread.
 *
 * <p>A promotion's duration grows with the number of group offsets and of recently written partitions. Idle partitions count only if the
 * source is Kafka, or if a shard changes its leader during the promotion.
 */
package io.braid.broker.mirror.promote;
