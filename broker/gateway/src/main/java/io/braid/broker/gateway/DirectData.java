package io.braid.broker.gateway;

import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.broker.keyread.KeyLoads;
import io.braid.broker.produce.Appends;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.image.ClusterImage;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.network.RequestHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves a call on its own event loop if this broker is the leader, and otherwise passes it to {@link ForwardedData}.
 * The gateway also takes the calls that may have to wait first: for the node's start, a topic on disk, or a quota.
 * Thread-safe.
 *
 * @param isOpen returns whether the node serves clients
 * @param fetches this broker's handler of Fetch
 */
public record DirectData(
        int brokerId,
        Supplier<ClusterImage> images,
        BooleanSupplier isOpen,
        QuotaAccounts quotas,
        KeyLoads loads,
        RequestHandler fetches,
        Appends appends,
        InternalRequests requests,
        DataService forwarded)
        implements DataService {
    @Override
    public CompletableFuture<ReadKeysResponse> load(Sender from, ReadKeysRequest request) {
        ClusterMap map = map();
        return Routes.target(map, request) == brokerId
                        && isReady(map.image(), request.topic())
                        && !quotas.limitsReads(from.caller())
                ? loads.load(from, request)
                : forwarded.load(from, request);
    }

    @Override
    public CompletableFuture<FetchResponseData> fetch(Sender from, FetchRequestData request) {
        if (!isOpen.getAsBoolean() || quotas.limitsReads(from.caller()) || !leadsAll(request)) {
            return forwarded.fetch(from, request);
        }
        // After a retriable error, the gateway finds the new leader.
        return requests.send(fetches, from, request, FETCH_VERSION, 0).thenCompose(reply -> {
            FetchResponseData response = (FetchResponseData) reply.body();
            if (response.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .noneMatch(partition ->
                            Errors.forCode(partition.errorCode()).exception() instanceof RetriableException)) {
                return CompletableFuture.completedFuture(response);
            }
            response.responses().forEach(topic -> topic.partitions().forEach(SplitSession::release));
            return forwarded.fetch(from, request);
        });
    }

    private boolean leadsAll(FetchRequestData request) {
        ClusterMap map = map();
        return request.topics().stream()
                .allMatch(topic -> map.image().isTopicInMemory(topic.topicId())
                        && topic.partitions().stream()
                                .allMatch(one -> map.leader("", topic.topicId(), one.partition()) == brokerId));
    }

    @Override
    public CompletableFuture<List<WriteResult>> append(Sender from, List<Write> writes) {
        ClusterMap map = map();
        for (Write write : writes) {
            String topic = write.topic().name();
            if (!isReady(map.image(), topic)
                    || map.leader(topic, Uuid.ZERO_UUID, write.partition()) != brokerId
                    || quotas.limitsWrites(from.caller(), map.image(), topic)) {
                return forwarded.append(from, writes);
            }
        }
        return appends.append(from, writes).thenCompose(results -> followLeaders(from, writes, results));
    }

    private boolean isReady(ClusterImage image, String topic) {
        return isOpen.getAsBoolean() && (!image.hasTopicFiles() || image.isTopicInMemory(topic));
    }

    /** Forwards the batches whose partition this broker no longer leads. Their producer ids prevent duplicates. */
    private CompletableFuture<List<WriteResult>> followLeaders(
            Sender from, List<Write> writes, List<WriteResult> results) {
        List<Integer> moved = new ArrayList<>(0);
        for (int i = 0; i < writes.size(); i++) {
            if (hasMoved(writes.get(i), results.get(i).error())) {
                moved.add(i);
            }
        }
        if (moved.isEmpty()) {
            return CompletableFuture.completedFuture(results);
        }
        return forwarded.append(from, moved.stream().map(writes::get).toList()).thenApply(retries -> {
            List<WriteResult> all = new ArrayList<>(results);
            for (int i = 0; i < moved.size(); i++) {
                int at = moved.get(i);
                all.set(at, afterRetry(writes.get(at), results.get(at).error(), retries.get(i)));
            }
            return all;
        });
    }

    private boolean hasMoved(Write write, Errors error) {
        return error != Errors.NONE
                && (error == Errors.NETWORK_EXCEPTION
                        || map().hasMoved("", write.topic().id(), write.partition(), error));
    }

    /** See {@link ProduceRouting#inDoubt}. */
    static WriteResult afterRetry(Write write, Errors first, WriteResult retry) {
        boolean inDoubt = ProduceRouting.mayBeWritten(first)
                && write.dependsOnKeys()
                && retry.error() != Errors.NONE
                && retry.version().isEmpty()
                && retry.unmet().isEmpty();
        return inDoubt
                ? WriteResult.failed(Errors.REQUEST_TIMED_OUT, ProduceRouting.doubt(retry.error(), retry.message()))
                : retry;
    }

    private ClusterMap map() {
        return new ClusterMap(images.get(), brokerId);
    }
}
