/**
 * The coordinator runtime. A coordinator is a pure state machine (a core) for one partition of an internal topic, whose
 * state is rebuilt from that partition's log.
 *
 * <p>{@link io.braid.broker.coordinator.CoordinatorPartition} loads a
 * {@link io.braid.broker.coordinator.CoordinatorCore} from the log, passes requests to it, appends its records,
 * responds once they are committed, bounds the log size, and reloads after a failure.
 * {@link io.braid.broker.coordinator.CoordinatorPartitions} starts and stops partitions as leadership changes. Read
 * {@code CoordinatorCore} first.
 */
package io.braid.broker.coordinator;
