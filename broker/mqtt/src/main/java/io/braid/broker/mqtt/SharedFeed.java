package io.braid.broker.mqtt;

import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.operations.GroupOperations;
import io.braid.broker.operations.RequestSender;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.records.FetchedRecords;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.Record;

/** One member of a shared subscription in one topic, as the worker of a queue. Owned by the connection's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a lock expires if its acknowledgment fails
final class SharedFeed {
    private static final int SHARE_VERSION = 2;
    private static final byte RECORD_LIMIT_MODE = 1;
    private static final byte GAP = 0;
    private static final int WAIT_MS = 5_000;
    private static final int EMPTY_PAUSE_MS = 10;
    private static final int FETCH_BYTES = 256 << 10;
    private static final long START_TIMEOUT_MS = 20_000;

    /** Limits the records that a member takes away from the others. */
    private static final int MAX_LOCKS = 64;

    /** The size of a fetch after one whose records mostly had other names. */
    private static final int SKIPPING_RECORDS = 500;

    private record Lock(int partition, long offset) {}

    /** An acquired offset, with either a message to deliver or its outcome. */
    private record Acquired(Lock lock, Message message, byte outcome) {}

    FilterOptions options;
    private final Connection connection;
    private final Worker worker;
    private final TopicImage topic;
    private final TopicFilter filter;
    private final String group;
    private final String member;
    private final Set<Lock> locks = new LinkedHashSet<>(2);
    private final Map<Integer, NavigableMap<Long, Byte>> outcomes = new TreeMap<>();
    private boolean fetching;
    private boolean skipping;
    private boolean acknowledging;
    private boolean closed;

    SharedFeed(Connection connection, TopicImage topic, TopicFilter filter, String group, FilterOptions options) {
        this.connection = connection;
        this.worker = connection.worker;
        this.topic = topic;
        this.filter = filter;
        this.group = group;
        this.options = options;
        this.member = worker.runtime.randomUuid().toString();
    }

    private CompletableFuture<ApiMessage> send(ApiMessage request, int version) {
        return worker.services
                .requests()
                .send(worker.sender(connection.access.caller()), request, version, 0)
                .thenApply(InternalRequests.Reply::body);
    }

    /** Starts the group's queues at the end of the topic, unless it has any. By default, they would deliver the entire history. */
    CompletableFuture<Void> start() {
        return start(worker.runtime.monotonicMs() + START_TIMEOUT_MS);
    }

    private CompletableFuture<Void> start(long deadlineMs) {
        var wanted = new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
                .setTopicName(topic.name())
                .setPartitions(
                        IntStream.range(0, topic.partitionCount()).boxed().toList());
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(wanted))));
        // The ends precede the lookup, so a concurrent start cannot skip a record that follows another member's SUBACK.
        return worker.services
                .reader()
                .ends(connection.access.caller(), worker.loop, topic)
                .thenCompose(ends -> send(request, 0).thenCompose(response -> {
                    var described = ((DescribeShareGroupOffsetsResponseData) response)
                            .groups()
                            .get(0);
                    RequestSender.check(described.errorCode(), described.errorMessage());
                    boolean exists = described.topics().stream()
                            .flatMap(one -> one.partitions().stream())
                            .anyMatch(partition -> partition.startOffset() >= 0);
                    return exists ? Worker.done() : create(ends);
                }))
                .exceptionallyCompose(failure -> Rejection.of(failure).isTemporary()
                                && connection.acceptsInput()
                                && worker.runtime.monotonicMs() < deadlineMs
                        ? worker.pause(100).thenCompose(paused -> start(deadlineMs))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> create(Map<Integer, Position> ends) {
        var starts =
                new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic().setTopicName(topic.name());
        ends.forEach((partition, end) -> starts.partitions()
                .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
                        .setPartitionIndex(partition)
                        .setStartOffset(end.offset())));
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics().add(starts);
        return new GroupOperations(this::send, group)
                .change(request, 0, AlterShareGroupOffsetsResponseData.class)
                .thenAccept(response -> {
                    RequestSender.check(response.errorCode(), response.errorMessage());
                    response.responses()
                            .forEach(one -> one.partitions()
                                    .forEach(partition ->
                                            RequestSender.check(partition.errorCode(), partition.errorMessage())));
                });
    }

    /** Waits for further records if the member has room for them. */
    void read() {
        if (fetching || closed || locks.size() > MAX_LOCKS / 2) {
            return;
        }
        int count = worker.image()
                .topic(topic.id())
                .orElseThrow(() -> Reason.BUSY.because("topic " + topic.name() + " was deleted"))
                .partitionCount();
        var wanted = new ShareFetchRequestData.FetchTopic().setTopicId(topic.id());
        int first = worker.runtime
                .fastRandom()
                .nextInt(count); // so that one partition's backlog does not starve the others
        for (int i = 0; i < count; i++) {
            wanted.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex((first + i) % count));
        }
        int maxRecords = skipping ? SKIPPING_RECORDS : MAX_LOCKS - locks.size();
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setShareSessionEpoch(ShareExtensions.SESSIONLESS_EPOCH)
                .setShareAcquireMode(RECORD_LIMIT_MODE)
                .setMaxRecords(maxRecords)
                .setBatchSize(maxRecords)
                .setMinBytes(1)
                .setMaxBytes(FETCH_BYTES)
                .setMaxWaitMs(WAIT_MS);
        request.topics().add(wanted);
        fetching = true;
        send(request, SHARE_VERSION)
                .thenCompose(response -> onFetched((ShareFetchResponseData) response))
                .whenComplete((progress, failure) -> {
                    if (failure != null && !closed && !Rejection.of(failure).isTemporary()) {
                        connection.close(Rejection.of(failure));
                    }
                    fetching = false;
                    connection.subscriptions.onRead(failure == null && progress);
                });
    }

    private CompletableFuture<Boolean> onFetched(ShareFetchResponseData response) {
        List<ShareFetchResponseData.PartitionData> partitions = response.responses().stream()
                .flatMap(one -> one.partitions().stream())
                .toList();
        Supplier<List<Acquired>> decoding = () -> decode(partitions);
        boolean cheap = Fetched.isCheap(partitions.stream()
                .map(ShareFetchResponseData.PartitionData::records)
                .toList());
        return (cheap
                        ? CompletableFuture.completedFuture(decoding.get())
                        : worker.inTurn(
                                connection.access,
                                () -> worker.onLoop(
                                        CompletableFuture.supplyAsync(decoding, worker.services.workers()))))
                .thenCompose(acquired -> {
                    boolean fits = deliver(acquired);
                    RequestSender.check(response.errorCode(), response.errorMessage());
                    if (acquired.isEmpty()) {
                        partitions.forEach(one -> RequestSender.check(one.errorCode(), one.errorMessage()));
                    }
                    // A queue that is loading responds immediately.
                    return (acquired.isEmpty() ? worker.pause(EMPTY_PAUSE_MS) : Worker.done())
                            .thenApply(paused -> fits);
                });
    }

    /** Releases the fetched batches. Runs on any thread. */
    private List<Acquired> decode(List<ShareFetchResponseData.PartitionData> partitions) {
        List<Acquired> all = new ArrayList<>();
        long[] budgetBytes = {4L * FETCH_BYTES};
        Iterator<ShareFetchResponseData.PartitionData> rest = partitions.iterator();
        try {
            while (rest.hasNext()) {
                var one = rest.next();
                Fetched fetched = Fetched.of(new FetchResponseData.PartitionData()
                        .setPartitionIndex(one.partitionIndex())
                        .setRecords(one.records()));
                NavigableSet<Long> offsets = new TreeSet<>();
                one.acquiredRecords()
                        .forEach(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                                .forEach(offsets::add));
                if (!offsets.isEmpty()) {
                    decode(fetched, offsets, budgetBytes, all);
                }
            }
        } finally {
            rest.forEachRemaining(one -> {
                if (one.records() instanceof FetchedRecords records) {
                    records.release();
                }
            });
        }
        return all;
    }

    private void decode(Fetched fetched, NavigableSet<Long> offsets, long[] budgetBytes, List<Acquired> all) {
        int partition = fetched.partition();
        boolean[] oversized = {false};
        long scanned = budgetBytes[0] <= 0
                ? 0
                : FetchedRecordScan.forEach(
                        fetched,
                        offsets.first(),
                        record -> {
                            if (offsets.remove(record.offset())) {
                                Message message = select(partition, record);
                                budgetBytes[0] -= message == null ? 0 : message.heapBytes();
                                all.add(new Acquired(
                                        new Lock(partition, record.offset()), message, AcknowledgeType.ACCEPT.id));
                            }
                            return !offsets.isEmpty() && budgetBytes[0] > 0;
                        },
                        (offset, timestampMs, sizeBytes) -> oversized[0] = true);
        // The queue keeps a record that is too large to decode, once its attempts are used up.
        byte missing = oversized[0] ? AcknowledgeType.RELEASE.id : GAP;
        offsets.forEach(offset -> all.add(
                new Acquired(new Lock(partition, offset), null, offset < scanned ? missing : ShareExtensions.RETURN)));
    }

    private Message select(int partition, Record record) {
        String name = Message.nameOf(record.key());
        return name != null
                        && filter.matches(name)
                        && worker.server.routes.topicOf(name).equals(topic.name())
                ? Message.of(topic, partition, Position.NO_EPOCH, name, record)
                : null;
    }

    /** Returns false if records had to go back to the queue. */
    private boolean deliver(List<Acquired> acquired) {
        boolean fits = !closed && connection.acceptsInput();
        int skipped = 0;
        for (Acquired one : acquired) {
            if (one.message() == null) {
                skipped++;
                settle(one.lock(), one.outcome());
            } else if (!connection.access.coversName(one.message().name)) {
                settle(one.lock(), AcknowledgeType.RELEASE.id);
            } else {
                Delivery delivery = new Delivery(one.message()).matching(options);
                delivery.onDone = () -> {
                    if (locks.remove(one.lock())) {
                        settle(one.lock(), one.outcome());
                    }
                };
                fits = fits && connection.outbox.offer(delivery);
                if (fits) {
                    locks.add(one.lock());
                } else {
                    settle(one.lock(), ShareExtensions.RETURN);
                }
            }
        }
        skipping = 2 * skipped > acquired.size();
        return fits;
    }

    private void settle(Lock lock, byte outcome) {
        outcomes.computeIfAbsent(lock.partition(), any -> new TreeMap<>()).put(lock.offset(), outcome);
        if (!acknowledging) {
            acknowledging = true;
            worker.post(this::acknowledge);
        }
    }

    private void acknowledge() {
        acknowledging = !outcomes.isEmpty();
        if (!acknowledging) {
            return;
        }
        var settled = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic.id());
        outcomes.forEach((partition, types) -> settled.partitions()
                .add(new ShareAcknowledgeRequestData.AcknowledgePartition()
                        .setPartitionIndex(partition)
                        .setAcknowledgementBatches(types.entrySet().stream()
                                .map(type -> new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                        .setFirstOffset(type.getKey())
                                        .setLastOffset(type.getKey())
                                        .setAcknowledgeTypes(List.of(type.getValue())))
                                .toList())));
        outcomes.clear();
        ShareAcknowledgeRequestData request = new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setShareSessionEpoch(ShareExtensions.SESSIONLESS_EPOCH);
        request.topics().add(settled);
        send(request, SHARE_VERSION).whenComplete((response, failure) -> acknowledge());
    }

    /** Takes no further records. The deliveries in the outbox still finish, unless the connection has ended. */
    void close() {
        closed = true;
        if (!connection.acceptsInput()) {
            locks.forEach(lock -> settle(lock, ShareExtensions.RETURN));
            locks.clear();
        }
    }
}
