/**
 * Consumer groups, whose partitions the broker assigns (KIP-848).
 *
 * <p>{@link io.braid.broker.group.consumer.ServerAssignedProtocol} is the entry point,
 * {@link io.braid.broker.group.consumer.ServerAssignedGroup} holds the state, and
 * {@link io.braid.broker.group.consumer.GroupUpdater} has the transitions.
 * {@link io.braid.broker.group.consumer.ConsumerHeartbeat} stores a member's subscription. If that bumps the group
 * epoch, an {@link io.braid.broker.group.consumer.Assignor} computes a new target assignment, in the background if it
 * is expensive. On each heartbeat, {@link io.braid.broker.group.consumer.Reconciler} moves the member one step toward
 * its target, and never assigns a partition that another member may still own.
 *
 * <p>Partitions are always stored as ranges ({@link io.braid.protocol.scan.RangeSet}). All state is
 * owned by the core's thread; assignors and regex resolution work on immutable snapshots.
 *
 * <p>Limitations: A group whose stored regular expression exceeds the
 * resource limits keeps its topics, but matches no new ones. An unscanned pattern is rejected if its matches exceed
 * the maximum entry size. One that matches more than two million topics per GiB of heap
 * is rejected like any subscription that does not fit in memory.
 */
package io.braid.broker.group.consumer;
