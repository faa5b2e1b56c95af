/**
 * The members and assignments of share groups (KIP-932). The shards that hold the records store the delivery state. Start at
 * {@link io.braid.broker.group.share.ShareHeartbeat}. Groups are owned by the core's thread.
 */
package io.braid.broker.group.share;
