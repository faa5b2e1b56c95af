package io.braid.client.consumer;

import io.braid.client.ClientConfig;
import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.network.LeasedResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartitionCollection;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Acquires records from one broker, which releases them if the session's connection closes. Owned by the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class ShareSession implements BrokerLink.Listener {
    private static final int MAX_WAIT_MS = 500;
    private static final int MAX_BYTES = 4 << 20;
    /** A broker needs several objects for each partition of a request, but only a bit for an idle partition of a session. */
    private static final int MAX_CHANGES_PER_TOPIC = 10_000;

    private static final byte RECORD_LIMIT_MODE = 1;
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(10);

    private final ShareContext context;
    private final ShareRouting routing;
    private final BrokerLink link;
    private final Backoff backoff;

    private SharePartitions partitions = new SharePartitions(); // as the broker knows them
    private SharePartitions announced; // the wanted set that equals them, or null
    private int epoch;
    private boolean inFlight;
    private long sentNs;
    private long notBeforeNs = System.nanoTime();

    ShareSession(ShareContext context, ShareRouting routing, BrokerNode broker) {
        this.context = context;
        this.routing = routing;
        this.link = context.cluster().ownLink(broker, this);
        this.backoff = context.cluster().newBackoff();
    }

    boolean idle() {
        return !inFlight;
    }

    void poll(SharePartitions wanted, int maxRecords, long nowNs) {
        if (!wanted.isEmpty()) {
            link.ensure(nowNs);
        }
        if (inFlight || !link.ready() || nowNs - notBeforeNs < 0) {
            return;
        }
        if (maxRecords > 0 && !wanted.isEmpty()) {
            send(fetch(wanted, maxRecords), nowNs);
        } else if (epoch > 0 && nowNs - sentNs > KEEP_ALIVE_NS) {
            // The broker closes idle connections, which would release the records of long jobs.
            send(
                    new ShareAcknowledgeRequestData()
                            .setGroupId(context.group())
                            .setMemberId(context.memberId())
                            .setShareSessionEpoch(epoch),
                    nowNs);
        }
    }

    private ShareFetchRequestData fetch(SharePartitions wanted, int maxRecords) {
        var request = new ShareFetchRequestData()
                .setGroupId(context.group())
                .setMemberId(context.memberId())
                .setShareSessionEpoch(epoch)
                .setMaxWaitMs(MAX_WAIT_MS)
                .setMinBytes(1)
                .setMaxBytes(MAX_BYTES)
                .setMaxRecords(maxRecords)
                .setBatchSize(maxRecords)
                .setShareAcquireMode(RECORD_LIMIT_MODE);
        if (wanted != announced) {
            addChanges(request, wanted);
            boolean complete = wanted.minus(partitions, 1).isEmpty()
                    && partitions.minus(wanted, 1).isEmpty();
            announced = complete ? wanted : null;
            request.setMaxWaitMs(complete ? MAX_WAIT_MS : 0);
        }
        return request;
    }

    private void addChanges(ShareFetchRequestData request, SharePartitions wanted) {
        wanted.minus(partitions, MAX_CHANGES_PER_TOPIC).forEach((id, indexes) -> {
            // Growing this collection takes quadratic time for consecutive partitions.
            FetchTopic topic =
                    new FetchTopic().setTopicId(id).setPartitions(new FetchPartitionCollection(indexes.size() + 1));
            for (int index : indexes) {
                topic.partitions().add(new FetchPartition().setPartitionIndex(index));
                partitions.add(id, wanted.name(id), index);
            }
            request.topics().add(topic);
        });
        partitions.minus(wanted, MAX_CHANGES_PER_TOPIC).forEach((id, indexes) -> {
            indexes.forEach(index -> partitions.remove(id, index));
            request.forgottenTopicsData()
                    .add(new ForgottenTopic().setTopicId(id).setPartitions(indexes));
        });
    }

    private void send(ApiMessage request, long nowNs) {
        inFlight = true;
        sentNs = nowNs;
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        Duration timeout = context.cluster().config().requestTimeout().plusMillis(MAX_WAIT_MS);
        link.sendLeased(request.apiKey(), ShareContext.VERSION, request, timeout)
                .whenComplete((response, failure) -> {
                    inFlight = false;
                    if (failure == null) {
                        onResponse(response);
                    } else {
                        reset();
                    }
                    context.wake().run();
                });
    }

    private void onResponse(LeasedResponse response) {
        try {
            if (response.body() instanceof ShareFetchResponseData fetched) {
                onFetched(fetched);
            } else if (((ShareAcknowledgeResponseData) response.body()).errorCode() != Errors.NONE.code()) {
                reset();
            }
        } catch (RuntimeException e) {
            context.errors()
                    .fail(new KafkaException(
                            "cannot process a response from " + link.node().address(), e));
        } finally {
            response.release();
        }
    }

    private void onFetched(ShareFetchResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (error != Errors.NONE) {
            reset();
            if (error != Errors.SHARE_SESSION_NOT_FOUND && error != Errors.INVALID_SHARE_SESSION_EPOCH) {
                report(link.node().address(), error, response.errorMessage());
            }
            return;
        }
        backoff.reset();
        long nowNs = System.nanoTime();
        notBeforeNs = nowNs + TimeUnit.MILLISECONDS.toNanos(response.throttleTimeMs());
        var grant =
                new RecordLock.Grant(link.node(), TimeUnit.MILLISECONDS.toNanos(response.acquisitionLockTimeoutMs()));
        for (var topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                var partition =
                        new TopicIdPartition(topic.topicId(), data.partitionIndex(), partitions.name(topic.topicId()));
                if (data.errorCode() != Errors.NONE.code()) {
                    onPartitionError(partition, data, nowNs);
                } else if (!data.acquiredRecords().isEmpty()) {
                    onAcquired(partition, data, grant, nowNs);
                }
            }
        }
    }

    private void onAcquired(TopicIdPartition partition, PartitionData data, RecordLock.Grant grant, long nowNs) {
        long[] offsets = data.acquiredRecords().stream()
                .flatMapToLong(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset()))
                .sorted()
                .toArray();
        var records =
                new AcquiredRecords(partition.topicPartition(), ((MemoryRecords) data.records()).buffer(), offsets);
        for (var range : data.acquiredRecords()) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                context.locks()
                        .add(new RecordLock(
                                new RecordLock.Id(partition, offset), range.deliveryCount(), records, grant, nowNs));
            }
        }
    }

    private void onPartitionError(TopicIdPartition partition, PartitionData data, long nowNs) {
        Errors error = Errors.forCode(data.errorCode());
        ClientConfig config = context.cluster().config();
        if (error.exception() instanceof InvalidMetadataException && error != Errors.KAFKA_STORAGE_ERROR) {
            routing.pause(partition, nowNs + config.retryBackoff().toNanos());
        } else {
            routing.pause(partition, nowNs + config.retryBackoffMax().toNanos());
            report(partition.topicPartition().toString(), error, data.errorMessage());
        }
        if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
            context.locks().lose(lock -> granted(lock) && lock.id.partition().equals(partition));
        }
        context.cluster().refresh();
    }

    private void report(String source, Errors error, String message) {
        context.errors()
                .report(error.exception("cannot fetch from " + source + ": "
                        + (message == null || message.isEmpty() ? error.message() : message)));
    }

    private boolean granted(RecordLock lock) {
        return lock.grant.broker().equals(link.node());
    }

    /** Opens a new session after a backoff. */
    private void reset() {
        epoch = 0;
        partitions = new SharePartitions();
        announced = null;
        notBeforeNs = System.nanoTime() + backoff.nextNs();
    }

    @Override
    public void onReady(BrokerLink ready) {
        context.wake().run();
    }

    @Override
    public void onDown(BrokerLink down, Throwable cause) {
        reset();
        context.locks().lose(this::granted);
        context.cluster().refresh();
        if (Failures.cause(cause) instanceof AuthenticationException rejection) {
            context.errors().fail(rejection);
        }
    }

    void close() {
        link.close();
    }
}
