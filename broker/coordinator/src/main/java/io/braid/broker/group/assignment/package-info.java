/**
 * Immutable sets of partitions, stored as ranges so that their size does not depend on the number of partitions. Both
 * group protocols use them.
 *
 * <p>Read {@link io.braid.broker.group.assignment.PartitionSet} first.
 */
package io.braid.broker.group.assignment;
