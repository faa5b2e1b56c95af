/**
 * What runs a coordinator: a pure core that decides on one partition of an internal topic, and whose state is what that partition's log says.
 *
 * <p>{@link io.braid.broker.coordinator.CoordinatorPartition} loads a {@link io.braid.broker.coordinator.CoordinatorCore} from the log, feeds
 * it, appends what it decides, answers when that is committed, keeps the log short, and begins anew after a failure. Partitions come and
 * go with leadership ({@link io.braid.broker.coordinator.CoordinatorPartitions}). Read {@code CoordinatorCore} first.
 */
package io.braid.broker.coordinator;
