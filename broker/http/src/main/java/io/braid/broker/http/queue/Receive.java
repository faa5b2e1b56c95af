package io.braid.broker.http.queue;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.format.AcquiredRecords;
import io.braid.broker.http.record.format.AcquiredRecords.Lock;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.reader.Fetched;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ShareExtensions;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.requests.ApiError;

/**
 * One long poll for the records of a queue. Records that do not fit in the response, or whose response is not written,
 * are returned to the queue without counting a delivery. Used by one thread at a time.
 */
final class Receive {
    private static final int VERSION = 2;
    private static final byte RECORD_LIMIT_MODE = 1;
    private static final int MAX_FETCH_BYTES = 1 << 20;
    private static final int MAX_WAIT_MS = 30_000;

    /** Gives a new queue the time to load and to read its log. */
    private static final int DEFAULT_WAIT_MS = 1_000;

    /** The time beyond its wait for which a receive skips offsets without records, such as transaction markers. */
    private static final int SKIP_MS = 1_000;

    private final Call call;
    private final String group;
    private final TopicImage topic;
    private final int maxRecords;
    private final long deadlineNs;
    private final AcquiredRecords records;
    private final Uuid member;

    /** Validates the request, and sends nothing yet. */
    Receive(Call call, JsonNode body, TopicImage topic, RecordSchemas schemas) {
        this.member = call.client().runtime().randomUuid();
        if (topic.partitionCount() > HttpLimits.MAX_RECEIVE_PARTITIONS) {
            throw HttpError.invalid("topic " + topic.name() + " has more than " + HttpLimits.MAX_RECEIVE_PARTITIONS
                    + " partitions; receive from a view of it");
        }
        this.call = call;
        this.group = call.path("group");
        this.topic = topic;
        this.maxRecords = Call.integer(body, "maxRecords", 1, 1, HttpLimits.MAX_RECEIPTS);
        this.deadlineNs = call.client().runtime().nowNs()
                + TimeUnit.MILLISECONDS.toNanos(Call.integer(body, "waitMs", DEFAULT_WAIT_MS, 0, MAX_WAIT_MS));
        this.records = new AcquiredRecords(call, schemas, maxRecords);
    }

    CompletableFuture<Response> run() {
        CompletableFuture<Void> undelivered = call.longPoll().get();
        // Ending the request closes its client, which cancels a waiting fetch.
        return fetch(undelivered)
                .applyToEither(
                        undelivered.thenApply(lost -> Response.empty(HttpResponseStatus.NO_CONTENT)),
                        Function.identity());
    }

    private CompletableFuture<Response> fetch(CompletableFuture<Void> undelivered) {
        Client client = call.client();
        return client.onLoop(() -> client.requestOnLoop(request(), VERSION).thenCompose(message -> {
            ShareFetchResponseData response = (ShareFetchResponseData) message;
            return Fetched.isCheap(response.responses().stream()
                            .flatMap(one -> one.partitions().stream())
                            .map(PartitionData::records)
                            .toList())
                    ? onFetched(response, undelivered)
                    : client.offLoop(() -> onFetched(response, undelivered));
        }));
    }

    private CompletableFuture<Response> onFetched(
            ShareFetchResponseData response, CompletableFuture<Void> undelivered) {
        List<PartitionData> partitions = new ArrayList<>();
        response.responses().forEach(one -> partitions.addAll(one.partitions()));
        Collections.shuffle(
                partitions, new Random(call.client().runtime().fastRandom().nextLong()));
        List<Lock> acquired = partitions.stream()
                .flatMap(one -> AcquiredRecords.locks(one).stream())
                .toList();
        var unused = undelivered.thenCompose(lost -> settle(ShareExtensions.RETURN, acquired));
        return records.add(partitions).thenCompose(gaps -> {
            Set<Lock> surplus = new HashSet<>(acquired);
            records.selected().forEach(surplus::remove);
            gaps.forEach(surplus::remove);
            var unusedReturn = settle(ShareExtensions.RETURN, surplus);
            CompletableFuture<?> skipped = settle(Acknowledger.GAP, gaps);
            if (records.selected().isEmpty()) {
                checkErrors(response, partitions);
                if (!gaps.isEmpty() && remainingMs() > -SKIP_MS && !undelivered.isDone()) {
                    return skipped.thenCompose(done -> fetch(undelivered));
                }
            }
            return CompletableFuture.completedFuture(toResponse(response.acquisitionLockTimeoutMs()));
        });
    }

    private ShareFetchRequestData request() {
        FetchTopic wanted = new FetchTopic().setTopicId(topic.id());
        int count = topic.partitionCount();
        int first = call.client()
                .runtime()
                .fastRandom()
                .nextInt(count); // so that one partition's backlog does not starve the others
        for (int i = 0; i < count; i++) {
            wanted.partitions().add(new FetchPartition().setPartitionIndex((first + i) % count));
        }
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(member.toString())
                .setShareSessionEpoch(ShareExtensions.SESSIONLESS_EPOCH)
                .setShareAcquireMode(RECORD_LIMIT_MODE)
                .setMaxRecords(maxRecords)
                .setBatchSize(maxRecords)
                .setMinBytes(1)
                .setMaxBytes(MAX_FETCH_BYTES)
                .setMaxWaitMs((int) Math.max(0, remainingMs()));
        request.topics().add(wanted);
        return request;
    }

    private long remainingMs() {
        return TimeUnit.NANOSECONDS.toMillis(
                deadlineNs - call.client().runtime().nowNs());
    }

    private void checkErrors(ShareFetchResponseData response, List<PartitionData> partitions) {
        HttpError.check(response.errorCode(), response.errorMessage());
        for (PartitionData partition : partitions) {
            ApiError error = new ApiError(partition.errorCode(), partition.errorMessage());
            if (error.isFailure()) {
                throw HttpError.of(
                        error.error(),
                        "cannot receive from partition " + partition.partitionIndex() + " of " + topic.name() + ": "
                                + error.messageWithFallback());
            }
        }
    }

    /** Acknowledges offsets through a client that outlives the request. After a failure, their locks expire. */
    private CompletableFuture<?> settle(byte type, Collection<Lock> locks) {
        if (locks.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Client client = call.client().fork();
        return Acknowledger.send(
                        client, group, type, locks.stream().map(this::receipt).toList())
                .whenComplete((failures, thrown) -> client.close());
    }

    private Receipt receipt(Lock lock) {
        return new Receipt(new Receipt.Holder(member, topic.id(), lock.partition()), lock.offset());
    }

    private Response toResponse(int lockMs) {
        Response response = Response.records(
                out -> {
                    records.write(
                            out.put("{\"records\":"), lock -> receipt(lock).encode(group));
                    out.put(",\"lockMs\":").putNumber(lockMs).put("}");
                },
                call.memory()::growTo);
        call.memory().resize(response.bodyBytes());
        return response;
    }
}
