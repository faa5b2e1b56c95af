/**
 * The coordinator runtime. A coordinator is a pure state machine (a core) for one partition of an internal topic, whose
 * state is rebuilt from that partition's log.
 *
 * <p>{@link io.braid.broker.coordinator.CoordinatorPartition} loads a
 * {@link io.braid.broker.coordinator.CoordinatorCore} from the log, passes requests to it, appends its records,
 * responds once they are committed, bounds the log size, and reloads after a failure.
 * {@link io.braid.broker.coordinator.CoordinatorPartitions} starts and stops partitions as leadership changes. Read
 * {@code CoordinatorCore} first.
 *
 * <p>A group's offsets in one topic count 72 bytes each against the budget, plus their metadata and 100 to 250 bytes
 * for the topic. More than 64 count 720 bytes per 4,096 partitions, plus about 400 for the topic. Topics beyond a
 * group's first 2,000 count nothing, and all commits to them fail at twice {@code offsets.max.disk.bytes}. Followers
 * keep their own offset files for a fast failover, but the disk limit counts only the partitions that a broker leads.
 *
 * <p>The last fifth of the budget is a reserve, in which each user may add 2% of the budget in new state. Each user's
 * existing state may grow by 4%, even above the budget.
 *
 * <ul>
 *   <li>Existing state grows with rebalances, longer offset metadata and transactional commits. Requests that add
 *       nothing always succeed.
 *   <li>Each user's part of the reserve is tracked in memory, and resets when the reserve is free again or the
 *       partition is reloaded. A group's growth is charged to the first user who was charged for it. Without an
 *       authorizer, {@code ANONYMOUS} may use the entire budget.
 *   <li>Rejected clients get non-retriable errors, and the broker logs {@code event=coordinator_memory_exhausted}.
 *   <li>An assignment that does not fit is retried every 5 s, while members keep their partitions. A pattern whose new
 *       matches do not fit keeps its previous topics until the metadata changes.
 * </ul>
 *
 * <p>Group listings omit a partition that is too large to load. Transaction listings fail instead, because a missing id
 * would make its transaction look hung.
 */
package io.braid.broker.coordinator;
