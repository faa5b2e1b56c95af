/**
 * The controller's decision logic. {@code decide(command, image)} returns a result and records without changing
 * anything; applying the records yields the next image. Start with {@link io.braid.controller.state.MetadataState}. Pure:
 * uses no clock, thread, socket, file or random source. The command carries any random or time-dependent values.
 *
 * <p>Pools only grow. Creating a topic adds shards for any running broker that is not yet a preferred leader in the
 * pool; existing partitions stay until they are moved. The pool for topics without an explicit replication factor
 * grows to three replicas as brokers join. Topics with an explicit factor share a pool with exactly that factor.
 * Brokers that are down receive replicas only if too few are running.
 */
package io.braid.controller;
