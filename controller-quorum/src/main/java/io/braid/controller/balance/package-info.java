/**
 * Plans moves from an image and the loads of shards. Pure. {@link io.braid.controller.balance.Balancer} computes complete
 * plans for operators' commands, and {@link io.braid.controller.balance.AutoBalancer} chooses a few moves per round for the
 * active controller. Both work on a {@link io.braid.controller.balance.Layout} that one thread owns.
 *
 * <p>A broker's <b>traffic</b> is the bytes that it receives from producers and leaders and sends to followers, plus 32
 * bytes per record, averaged over a minute, or over about ten while a shard's load stays within 25%. Consumers' reads
 * do not count. All brokers get equal shares, as far as their disks allow.
 *
 * <p>While balancing is paused after a restart or a manual move, only lost brokers and full disks are handled. The
 * balancer keeps partitions in their pool, and cancels its own partition move after an hour plus ten times the expected
 * copy time. Switching it off lets moves in progress complete. Each controller remembers its last 200 moves and logs
 * them as {@code event=balancer_move}. A new active controller restarts all waiting times and forgets the cooldowns.
 * Decision 35 explains the design.
 */
package io.braid.controller.balance;
