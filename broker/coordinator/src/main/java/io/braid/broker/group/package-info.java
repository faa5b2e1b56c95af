/**
 * The group coordinator, which manages members, assignments and committed offsets.
 *
 * <p>{@link io.braid.broker.group.decision.GroupCore} is the pure state machine, one per partition of
 * {@code __consumer_offsets}. It processes each {@link io.braid.broker.group.GroupRequest} with a
 * {@link io.braid.broker.group.DecisionContext}, which collects records, responses and background computations. Only
 * {@link io.braid.broker.group.GroupState#apply} changes persistent state, both for new records and during replay.
 * Time, ids and metadata are inputs, and deadlines are plain data. A core is owned by the thread of its partition's
 * shard.
 *
 * <p>{@link io.braid.broker.group.ClassicGroup} implements the classic protocol. The consumer protocol (KIP-848) is in
 * {@code group.consumer}, behind {@link io.braid.broker.group.GroupProtocols}.
 *
 * <p>A group's offsets for a wide topic are {@code StoredOffsets}, whose values an {@code OffsetStore} keeps in runs.
 * The core never reads or writes a run itself; it returns computations that do.
 *
 * <p>Read {@link io.braid.broker.group.decision.GroupCore} first, then {@link io.braid.broker.group.DecisionContext}.
 *
 * <p>Limitations: A follower writes offset checkpoints only while it is in sync. If it becomes the coordinator just
 * after a move or an outage, it first replays the records that it has copied. Only partitions of
 * {@code __consumer_offsets} with at least 50,000 offsets on disk and at most 200,000 entries on the heap have
 * checkpoints. Other coordinators, including those of transactions and queues, replay up to five times their state.
 * Offsets in open transactions stay on the heap.
 */
package io.braid.broker.group;
