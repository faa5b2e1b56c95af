/**
 * Administers queues across the cluster. Start at {@link io.braid.broker.queue.admin.ClusterQueues}. No class here owns a
 * thread or blocks one.
 */
package io.braid.broker.queue.admin;
