/**
 * The client operations of a run and the JSON Lines file that stores them. Read {@link io.braid.chaos.history.Op}
 * first.
 *
 * <p>A send acknowledged with offset -1 is {@code ok}: the leader recognized a retry but did not find its offset, and
 * the value must be stored. After healing, the process {@code final} reads each partition up to its {@code end} offset.
 *
 * <p>A transaction writes one value to the partitions in {@code l}. {@code found} lists the committed values, and
 * {@code result} the outputs derived from them. The feature mix records {@code event} lines, whose kind {@code e} is
 * {@code write}, {@code transaction}, {@code delete-topic}, {@code seek}, {@code read}, {@code read-all}, {@code
 * group-offsets}, {@code deliver} or {@code dead-letters}. A restore records the events {@code point}, {@code
 * partition} and {@code group}.
 */
package io.braid.chaos.history;
