package io.braid.client.consumer;

import io.braid.client.MemberOffsets;
import io.braid.client.network.Futures;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.group.GroupTargets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A client that consumes records from a Braid or Kafka cluster. You can choose the partitions yourself with
 * {@link #assign}, or let a consumer group assign them with {@link #subscribe}. You receive records either by calling
 * {@link #poll} or through a {@link RecordHandler} registered with {@link #handle}.
 *
 * <p><b>Ordering.</b> The records of a partition are delivered once each and in offset order, across lost connections
 * and leader changes. After a crash, the records after the last committed offset are delivered again. The cost of a poll
 * depends on the partitions that have data, not on the size of the assignment. An idle partition costs only the memory
 * for its position, or nothing if its topic is {@linkplain ConsumerBuilder#scanThreshold scanned}.
 *
 * <p><b>Threads.</b> Unlike KafkaConsumer, this class is thread-safe, but only one thread may poll at a time. A polling
 * consumer must keep calling {@code poll}, because rebalances and automatic commits happen within it. Blocking methods
 * must not be called on the client's event loop, which completes asynchronous commits.
 *
 * <p><b>Errors.</b> The consumer retries retriable errors indefinitely, so an unreachable cluster results in empty
 * polls. Other errors are thrown by {@link #poll} or passed to {@link RecordHandler#onError}. None of them loses
 * records.
 *
 * <table>
 * <caption>How consuming can fail</caption>
 * <tr><th>Exception</th><th>Cause</th><th>What to do</th></tr>
 * <tr><td>NoOffsetForPartitionException</td><td>There is no committed offset, and the reset policy is
 * {@link OffsetReset#none}.</td><td>Seek. Until you do, it is thrown whenever there are no other records to
 * return.</td></tr>
 * <tr><td>OffsetOutOfRangeException</td><td>The position is outside the log, or the log was truncated below it, and the
 * reset policy is none.</td><td>Seek, as above.</td></tr>
 * <tr><td>{@link UnreadableRecordException}</td><td>A batch is corrupt, or a deserializer failed.</td><td>Seek, as
 * above: to the exception's next offset to skip the record, or to its offset to retry.</td></tr>
 * <tr><td>CorruptRecordException</td><td>A broker found a corrupt batch in a shard that the consumer scans.</td><td>Poll
 * again, and have an operator replace the replica.</td></tr>
 * <tr><td>TopicAuthorizationException, InvalidTopicException, AuthenticationException and similar</td><td>A broker
 * rejected the request.</td> <td>Poll again. The consumer retries, and throws again until you fix the cause.</td></tr>
 * <tr><td>GroupAuthorizationException, FencedInstanceIdException, UnsupportedVersionException and similar</td><td>Group
 * membership has ended permanently.</td><td>Close the consumer.</td></tr>
 * <tr><td>An exception from a {@link RebalanceListener}</td><td>The listener failed during a poll.</td><td>Poll again.
 * The rebalance continues regardless.</td></tr>
 * <tr><td>InterruptException</td><td>The thread was interrupted while blocked. Its interrupt status is
 * restored.</td><td>Poll again.</td></tr>
 * <tr><td>IllegalStateException</td><td>The consumer is closed, another thread is polling, or a handler is
 * registered.</td><td>Fix the calling code.</td></tr>
 * </table>
 *
 * <p><b>Memory.</b> Unless its topic is scanned, an assigned partition uses about 200 bytes, and idle partitions add
 * nothing to requests (KIP-227). Half of {@code prefetchBytes} holds unread records, and half holds responses in
 * flight. The consumer stops fetching a partition that has an eighth of {@code prefetchBytes} unread, so one slow
 * handler cannot starve the others, but four can.
 *
 * <p><b>Truncation.</b> After a leader change, the consumer validates its position (KIP-320). If the log was truncated,
 * it rewinds to the point of divergence, or fails with {@code none()}. A re-created topic is read like a newly assigned
 * one, and no offset of the deleted topic is committed to it.
 *
 * <p><b>Membership.</b> A member that does not poll for {@code maxPollInterval} (5 min) loses its partitions and
 * rejoins on its next poll. A static member ({@code instanceId}) keeps its partitions for a session timeout after it
 * closes. In the consumer protocol, a restarted static member waits up to {@code instanceWait} (60 s) for its old
 * session to end.
 *
 * <p><b>Scans.</b> A scanned partition is fetched by offset after {@code seek}, {@code pause}, {@code position}, a
 * handler's retry, or an open transaction with {@code read_committed}, until it has caught up. A moved partition is
 * fetched by offset permanently. Reading a partition uses 43 to 85 bytes until its position is committed, or with
 * {@code assign}, until it is unassigned; automatic commits start early when these reach about 3% of the heap. Gateways
 * support scans from {@code metadata.version} 15. Without scans, {@code poll} throws if the partitions cannot fit into
 * the heap.
 *
 * <p>Members store <em>resume points</em> with their commits, from which the next owner continues immediately. There is
 * none after another client has changed an offset, after the coordinator has moved while no member was running, after a
 * member has rewound more than 4,096 partitions, or with {@code assign}.
 *
 * <p>Without a resume point, a <em>survey</em> compares the committed offsets with the logs before delivery starts. A
 * new group with {@code earliest()} needs none. A new group with {@code latest()} commits every partition's start once,
 * from its first commit on, so that no later member skips a record; revocations and {@code close} wait for that for up
 * to {@code apiTimeout}. If it commits only in transactions, it does not commit its starts. Each rebalance then needs a
 * survey and, as in Kafka, restarts partitions without an offset at their ends.
 *
 * <p><b>Scanned patterns.</b> The group divides the partitions among 16,384 <em>slots</em> by a hash of their names,
 * and assigns the slots, which the {@code .partitions} metric counts. An uncommitted partition uses about 250 bytes,
 * and matching views are fetched by offset. {@code assignment()} and a listener's sets list their partitions on first
 * use, which blocks and costs time and memory for each topic; {@code isEmpty} and {@code toString} do not. A deleted
 * partition is revoked if the listener has listed it as assigned, or if it has delivered records without automatic
 * commits. A new group with {@code latest()} locates every partition's end before
 * delivery starts, and commits these offsets. Without automatic commits, they wait for your first commit until they
 * reach about 1.5% of the heap.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Consumer<K, V> implements AutoCloseable {
    private final ConsumerParts parts;
    private final Deserializer<K> keys;
    private final Deserializer<V> values;
    private final Interceptors<K, V> interceptors;
    private final Selection selection;
    private final PollDelivery<K, V> polling;

    private final LogOffsets logs;
    private final KeyHistories<K, V> histories;
    private final GroupWaits groupWaits;
    private volatile PushDelivery<K, V> push; // null unless a handler is registered

    Consumer(ConsumerBuilder<K, V> builder) {
        keys = builder.keyDeserializer;
        values = builder.valueDeserializer;
        interceptors = new Interceptors<>(builder.interceptors);
        parts = new ConsumerParts(builder, interceptors::onCommit);
        selection = new Selection(parts);
        polling = new PollDelivery<>(parts, keys, values, interceptors);
        logs = new LogOffsets(parts);
        histories = new KeyHistories<>(parts, keys, values);
        groupWaits = new GroupWaits(parts.cluster);
    }

    /**
     * Returns a builder that starts with Kafka's defaults wherever Kafka has an equivalent setting.
     *
     * @param bootstrap a comma-separated list of {@code host:port} pairs
     */
    public static <K, V> ConsumerBuilder<K, V> builder(
            String bootstrap, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        return new ConsumerBuilder<>(bootstrap, keyDeserializer, valueDeserializer);
    }

    // ---- assignment

    /**
     * Manually assigns partitions, replacing the previous assignment. Partitions that remain assigned keep their
     * positions. New partitions start at their committed offsets if the consumer has a group, and otherwise according
     * to {@link OffsetReset}. This method does not block, and a partition that does not exist simply yields no records.
     *
     * @throws IllegalStateException if the consumer is closed or subscribed
     */
    public void assign(Collection<TopicPartition> partitions) {
        assign(PartitionSet.of(partitions));
    }

    /** Like {@link #assign(Collection)}, but takes a set of ranges, which is compact even for entire topics. */
    public void assign(PartitionSet partitions) {
        selection.assign(partitions);
    }

    /**
     * Subscribes to the topics as a member of the group, replacing any previous subscription or assignment. This method
     * does not block; partitions are assigned and revoked during polls.
     *
     * @throws IllegalStateException if the consumer is closed or has no group
     */
    public void subscribe(Collection<String> topicNames) {
        Set<String> names = Set.copyOf(topicNames);
        selection.subscribe(member -> member.subscribe(names));
    }

    /** Like {@link #subscribe(Collection)}, but notifies a listener of assigned, revoked and lost partitions. */
    public void subscribe(Collection<String> topicNames, RebalanceListener listener) {
        parts.rebalances.listener(parts.listener.around(listener));
        subscribe(topicNames);
    }

    /**
     * Like {@link #subscribe(Collection)}, but subscribes to every topic whose entire name matches a pattern, including
     * topics created later.
     *
     * <p>On Braid, a group scans a pattern that matches at least {@link ConsumerBuilder#scanThreshold} topics, so idle topics
     * cost nothing. {@link #assignment} and the listener's sets then list their partitions only on demand. A listener that
     * looks at its assigned partitions learns of a new one before its first record.
     *
     * @param re2jExpression a regular expression in RE2/J syntax
     */
    public void subscribeMatching(String re2jExpression, RebalanceListener listener) {
        parts.rebalances.listener(parts.listener.around(listener));
        selection.subscribe(member -> member.subscribe(re2jExpression));
    }

    /**
     * Clears the subscription or the manual assignment. This method does not block. Partitions assigned by the group
     * are revoked during the following polls, and you can call {@link #assign} once {@link #assignment} is empty.
     */
    public void unsubscribe() {
        selection.unsubscribe();
    }

    /** Returns the currently assigned partitions, without topic ids. */
    public PartitionSet assignment() {
        return selection.subscribed() ? parts.listener.assignment(selection.assignment()) : selection.assignment();
    }

    // ---- reading

    /**
     * Returns up to {@code maxPollRecords} records, blocking for at most {@code timeout} if none are available. The
     * result is empty if the timeout expires or {@link #wakeup} is called. The returned records count as processed once
     * you poll again, because automatic commits and rebalances happen at the start of a poll and while it blocks.
     *
     * @throws RuntimeException as listed in the class description; any readable records are returned first
     */
    public ConsumerRecords<K, V> poll(Duration timeout) {
        parts.checkOpen();
        if (push != null) {
            throw new IllegalStateException("cannot poll a consumer that has a handler");
        }
        return polling.poll(SharedFetcher.nanos(timeout));
    }

    /**
     * Makes a blocked {@link #poll} return immediately, without an exception. If no poll is blocked, the next poll that
     * would block returns instead.
     */
    public void wakeup() {
        polling.wakeup();
    }

    /**
     * Starts delivering records to a handler on dedicated threads. After this call, you can no longer poll. The
     * options, rather than {@code autoCommit}, determine whether offsets are committed automatically.
     *
     * @throws IllegalStateException if the consumer is closed, already has a handler, or is being polled
     */
    public synchronized void handle(RecordHandler<K, V> handler, HandlerOptions options) {
        parts.checkOpen();
        if (push != null) {
            throw new IllegalStateException("the consumer already has a handler");
        }
        if (!polling.claim()) {
            throw new IllegalStateException("cannot register a handler while a thread is polling");
        }
        PushDelivery<K, V> form = new PushDelivery<>(parts, keys, values, interceptors, handler, options);
        parts.autoCommit.enabled(options.commit() == HandlerOptions.Commit.AUTO && parts.member.isPresent());
        push = form;
        form.start();
    }

    /** Combines {@link #subscribe(Collection)} and {@link #handle}. */
    public void subscribe(Collection<String> topicNames, RecordHandler<K, V> handler, HandlerOptions options) {
        handle(handler, options);
        subscribe(topicNames);
    }

    // ---- positions

    /**
     * Sets the offset of the next record to read from a partition, and discards its prefetched records. A concurrent
     * poll returns no records from the old position.
     *
     * @throws IllegalStateException if the partition is not assigned
     * @throws IllegalArgumentException if the offset is negative
     */
    public void seek(TopicPartition partition, long offset) {
        seek(partition, new OffsetAndMetadata(offset));
    }

    /**
     * Like {@link #seek(TopicPartition, long)}. If the offset has a leader epoch, the consumer first checks whether the
     * log has been truncated.
     */
    public void seek(TopicPartition partition, OffsetAndMetadata offset) {
        if (offset.offset() < 0) {
            throw new IllegalArgumentException("offset " + offset.offset());
        }
        int epoch = offset.leaderEpoch().orElse(AssignedPartition.NO_EPOCH);
        change(fetcher -> fetcher.positions.seek(
                fetcher.detachToSeek(partition, System.nanoTime()), offset.offset(), epoch, System.nanoTime()));
    }

    /**
     * Seeks to the first offset of each partition. The offset is looked up asynchronously.
     *
     * @throws IllegalStateException if a partition is not assigned
     */
    public void seekToBeginning(Collection<TopicPartition> partitions) {
        seekBy(partitions, OffsetReset.earliest());
    }

    /**
     * Seeks to the end of each partition, so that only new records are read. The offset is looked up asynchronously.
     *
     * @throws IllegalStateException if a partition is not assigned
     */
    public void seekToEnd(Collection<TopicPartition> partitions) {
        seekBy(partitions, OffsetReset.latest());
    }

    private void seekBy(Collection<TopicPartition> partitions, OffsetReset reset) {
        long nowNs = System.nanoTime();
        change(fetcher -> partitions.forEach(
                partition -> fetcher.positions.seek(fetcher.detachToSeek(partition, nowNs), reset, nowNs)));
    }

    private void change(java.util.function.Consumer<Fetcher> change) {
        parts.checkOpen();
        parts.shared.change(change);
        parts.shared.signal();
        parts.wakeLoop();
    }

    /**
     * Returns the offset of the next record to read. Blocks for up to {@code apiTimeout} if the position has to be
     * looked up.
     *
     * @throws TimeoutException if the position is not known in time; it is safe to retry
     * @throws IllegalStateException if the partition is not assigned, or if called on the client's event loop
     */
    public long position(TopicPartition partition) {
        parts.checkMayWait();
        return parts.waits.position(partition);
    }

    /**
     * Suspends consumption from the partitions until they are resumed. Their prefetched records are discarded and
     * fetched again later.
     *
     * @throws IllegalStateException if a partition is not assigned
     */
    public void pause(Collection<TopicPartition> partitions) {
        long nowNs = System.nanoTime();
        change(fetcher -> partitions.forEach(p -> fetcher.pause(fetcher.detach(p, nowNs), true, nowNs)));
    }

    /**
     * Resumes partitions that were paused with {@link #pause}.
     *
     * @throws IllegalStateException if a partition is not assigned
     */
    public void resume(Collection<TopicPartition> partitions) {
        change(fetcher -> partitions.forEach(p -> fetcher.resume(p, System.nanoTime())));
    }

    /** Returns the paused partitions. */
    public PartitionSet paused() {
        return parts.shared.get(Fetcher::paused);
    }

    /**
     * Returns the lag of a partition as of the last fetch: the distance from the position to the high watermark, or to
     * the last stable offset with {@code read_committed}. The result is empty while either offset is unknown.
     *
     * @throws IllegalStateException if the partition is not assigned
     */
    public OptionalLong lag(TopicPartition partition) {
        long lag = parts.shared.get(fetcher -> fetcher.lag(partition, System.nanoTime()));
        if (lag < 0) {
            parts.wakeLoop();
        }
        return lag < 0 ? OptionalLong.empty() : OptionalLong.of(lag);
    }

    /**
     * Returns a check that becomes true once the consumer has delivered all records that its assigned, unpaused partitions
     * have now. Later records may have been delivered too. Unlike {@link #endOffsets}, this costs nothing for the idle
     * partitions of a {@linkplain ConsumerBuilder#scanThreshold scanned} topic. Call the check after each poll; it blocks
     * at most once, and throws like {@link #endOffsets}.
     */
    public BooleanSupplier markEnd() {
        parts.checkOpen();
        return new EndMark(parts, logs);
    }

    // ---- commits

    /**
     * Commits the positions that have changed since their last commit, and blocks for up to {@code apiTimeout}. For a
     * polling consumer, the positions include all records that {@link #poll} has returned. After {@link #seekToBeginning} or
     * {@link #seekToEnd}, this method also waits for the new offsets and commits them. It skips deleted topics.
     *
     * @throws org.apache.kafka.clients.consumer.CommitFailedException if a partition now belongs to another member,
     *     which will read its records again; do not retry
     * @throws TimeoutException if the outcome is unknown; it is safe to retry
     * @throws ApiException for any other broker error; it is safe to retry, but the commit fails until you fix the
     *     cause
     * @throws IllegalStateException if the consumer is closed or has no group, or if called on the client's event
     *     loop
     * @throws InterruptException if the thread is interrupted; its interrupt status is restored, and the commit
     *     continues
     */
    public void commit() {
        parts.checkMayWait();
        boolean seeking = parts.shared.get(fetcher -> fetcher.positions.isSeeking());
        parts.waits.await(commitAsync());
        if (seeking) {
            parts.waits.seeks();
            parts.waits.await(commitAsync());
        }
    }

    /** Like {@link #commit()}, but commits the given offsets, each of which should be the next offset to read. */
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        parts.checkMayWait();
        parts.waits.await(commitAsync(offsets));
    }

    /**
     * Like {@link #commit()}, but does not block. Commits take effect in the order of the calls. The future completes
     * on the client's event loop. A seek whose offset is still being looked up is left to the next commit.
     */
    public CompletableFuture<Void> commitAsync() {
        parts.checkOpen();
        parts.checkGroup();
        return parts.commits.commitRead(null);
    }

    /** Like {@link #commitAsync()}, but commits the given offsets. */
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets) {
        parts.checkOpen();
        parts.checkGroup();
        return parts.commits.commit(Map.copyOf(offsets));
    }

    /**
     * Returns the positions that have changed since they were last taken or committed. For exactly-once processing,
     * pass them to a transactional producer, which commits them together with its output. The result includes this
     * member's identity as of the last poll, so the group rejects the commit if the partitions have since been
     * reassigned.
     *
     * @throws org.apache.kafka.common.errors.TransactionAbortableException if the partitions are already known to
     *     have been reassigned; abort the transaction
     * @throws IllegalStateException if the consumer is closed, has no group, or uses automatic commits or a handler
     */
    public MemberOffsets takeOffsets() {
        parts.checkOpen();
        parts.checkGroup();
        if (push != null || parts.autoCommit.enabled()) {
            throw new IllegalStateException(
                    "takeOffsets requires a polling consumer without automatic commits; disable autoCommit and"
                            + " use poll instead of a handler");
        }
        return parts.commits.take(polling.polledAs());
    }

    /**
     * Rewinds all assigned partitions to their committed offsets, or applies {@link OffsetReset} where there is none.
     * Call this after aborting a transaction for which you called {@link #takeOffsets}.
     *
     * @throws IllegalStateException if the consumer is closed or has no group
     */
    public void seekToCommitted() {
        parts.checkOpen();
        parts.checkGroup();
        parts.commits.seekToCommitted();
    }

    /**
     * Returns the group's committed offsets, omitting partitions that have none. Blocks for up to {@code apiTimeout}.
     *
     * @throws TimeoutException if the offsets are not available in time; it is safe to retry, as after any
     *     ApiException
     * @throws IllegalStateException if the consumer is closed or has no group, or if called on the client's event
     *     loop
     */
    public Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions) {
        parts.checkMayWait();
        parts.checkGroup();
        return parts.waits.await(parts.commits.committed(PartitionSet.of(partitions)));
    }

    // ---- reads by key

    /**
     * Returns a page of the committed records of a key, from a Braid topic with {@code key.index=true}. Blocks for up to
     * {@code apiTimeout}, and meanwhile retries through leader changes and waits for an index that is being built. The read
     * needs no assignment or group, changes no position, bypasses interceptors, and never returns aborted records. The
     * consumer keeps tracking the topic's metadata afterward.
     *
     * @param key the serialized key, which may be empty
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException if the topic has no key index
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if the topic does not exist
     * @throws org.apache.kafka.common.errors.InconsistentTopicIdException if the position belongs to another topic, such
     *     as a deleted one with the same name
     * @throws org.apache.kafka.common.errors.UnsupportedVersionException if the broker is Kafka, or Braid before 0.5.0
     * @throws IllegalArgumentException if the position is malformed or belongs to another key
     * @throws UnreadableRecordException if a deserializer fails
     * @throws TimeoutException if the records are not available in time; it is safe to retry, as after any ApiException
     * @throws IllegalStateException if the consumer is closed, or if called on the client's event loop
     */
    public KeyHistory<K, V> history(String topic, byte[] key, HistoryOptions options) {
        return histories.history(topic, key, options);
    }

    /**
     * Returns the newest {@code count} records of a key, oldest first, whatever their size. A backward read from the
     * result's position returns the earlier ones. Blocks and throws like {@link #history}.
     */
    public KeyHistory<K, V> last(String topic, byte[] key, int count) {
        return histories.last(topic, key, count);
    }

    /**
     * Like {@link #last} with a count of 1, for any number of keys. The result has the order of the keys. It is not a
     * snapshot: each key is read at some time during the call.
     */
    public List<KeyHistory<K, V>> latest(String topic, List<byte[]> serializedKeys) {
        return histories.latest(topic, serializedKeys);
    }

    /**
     * Returns a page of the records in which a header has a value. The topic must name the header in {@code key.index.headers}.
     * Partitions are merged by timestamp, and the page has no version. Blocks and throws like {@link #history}.
     */
    public KeyHistory<K, V> byHeader(String topic, String name, byte[] value, HistoryOptions options) {
        return histories.byHeader(topic, name, value, options);
    }

    /**
     * Returns a page of a topic's keys. The pages are not a snapshot, but they include every key that exists throughout the
     * listing, and none twice. Blocks and throws like {@link #history}.
     */
    public KeyListPage<K, V> keys(String topic, KeyListOptions options) {
        return histories.keys(options.query(topic));
    }

    /**
     * Blocks until a consumer group has committed beyond some records, so that you can read your own writes from its
     * projection. This consumer need not be a member. The wait needs DESCRIBE on the group and the topics.
     *
     * @param offsets the offset of a written record in each partition
     * @param timeout may be zero. An unavailable coordinator can prolong the call by twice {@code requestTimeout}
     * @throws TimeoutException if the group has not passed all records in time; it is safe to wait again
     * @throws org.apache.kafka.common.errors.AuthorizationException if you lack a permission
     * @throws IllegalArgumentException if an offset is negative
     * @throws IllegalStateException if the consumer is closed, or if called on the client's event loop
     */
    public void awaitGroup(String group, Map<TopicPartition, Long> offsets, Duration timeout) {
        parts.checkMayWait();
        GroupTargets targets = new GroupTargets(group);
        offsets.forEach((partition, offset) -> {
            if (offset < 0) {
                throw new IllegalArgumentException(
                        "the offset of " + partition + " is " + offset + "; pass the offset of a written record");
            }
            targets.add(partition.topic(), Uuid.ZERO_UUID, partition.partition(), offset);
        });
        CompletableFuture<Void> wait =
                groupWaits.start(group, targets, System.nanoTime() + SharedFetcher.nanos(timeout));
        try {
            Futures.await(wait, Long.MAX_VALUE, () -> "");
        } catch (InterruptedException e) {
            wait.cancel(false);
            throw new InterruptException(e);
        }
    }

    // ---- metadata and log offsets

    /**
     * Returns the number of partitions of a topic, blocking for up to {@code apiTimeout}. The consumer keeps tracking
     * the topic's metadata afterward.
     *
     * @throws TimeoutException if the metadata is not available in time, possibly because the topic does not exist;
     *     it is safe to retry
     */
    public int partitionCount(String topic) {
        parts.checkMayWait();
        return parts.waits.await(parts.cluster.use(topic)).partitionCount();
    }

    /**
     * Returns the log start offset of each partition. Blocks for up to {@code apiTimeout}.
     *
     * @throws TimeoutException if the offsets are not available in time; it is safe to retry, as after any
     *     ApiException
     * @throws IllegalStateException if the consumer is closed, or if called on the client's event loop
     */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return logs.ends(partitions, OffsetRequests.EARLIEST);
    }

    /**
     * Returns the end offset of each partition: the high watermark, or the last stable offset with
     * {@code read_committed}. Blocks and throws like {@link #beginningOffsets}.
     */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return logs.ends(partitions, OffsetRequests.LATEST);
    }

    /**
     * Returns, for each partition, the offset of the first record whose timestamp is at or after the given time
     * (milliseconds since the epoch). Partitions without such a record are omitted. Blocks and throws like
     * {@link #beginningOffsets}.
     *
     * @throws IllegalArgumentException if a timestamp is negative
     */
    public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> timestampsMs) {
        return logs.atTimes(timestampsMs);
    }

    /** Returns the consumer's current routing table. */
    public RoutingTable routing() {
        return parts.cluster.routing();
    }

    // ---- closing

    /** Calls {@link #close(Duration)} with {@code apiTimeout} as the limit. */
    @Override
    public void close() {
        close(parts.config.apiTimeout());
    }

    /**
     * Closes the consumer, blocking for at most {@code limit}. It lets handlers finish their current records, commits
     * the positions if automatic commits are enabled, and leaves the group. Further calls have no effect.
     *
     * @return true if all steps finished within the limit; otherwise records may be consumed again, and the group
     *     waits for the session timeout
     * @throws InterruptException if the thread is interrupted while blocked; the consumer is still closed
     * @throws IllegalStateException if called on the client's event loop or from a handler, where it would deadlock
     */
    public boolean close(Duration limit) {
        synchronized (this) {
            if (parts.closed()) {
                return true;
            }
            parts.checkMayWait();
            if (push != null && push.contains(Thread.currentThread())) {
                throw new IllegalStateException("close must not be called from a handler");
            }
            parts.markClosed();
        }
        groupWaits.close();
        Closing closing = new Closing(parts, Optional.ofNullable(push), selection);
        try {
            return closing.finish(System.nanoTime() + SharedFetcher.nanos(limit));
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            closing.end();
        }
    }
}
