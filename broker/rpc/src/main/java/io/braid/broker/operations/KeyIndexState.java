package io.braid.broker.operations;

import io.braid.broker.handler.Futures;
import io.braid.protocol.json.Fields;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state of a topic's key index on its leaders.
 *
 * @param percent the progress of the slowest leader, which is 100 only if all are ready; empty if that is unknown
 */
public record KeyIndexState(OptionalInt percent) {
    public static final KeyIndexState UNKNOWN = new KeyIndexState(OptionalInt.empty());

    private static final int READY = 100;

    /** Queries the given brokers, which must include the leaders. Requires DESCRIBE on the topic, and never fails. */
    public static CompletableFuture<KeyIndexState> query(
            Collection<Integer> brokers, IntFunction<RequestSender> senders, String topic) {
        List<CompletableFuture<ReadKeysResponse>> responses = brokers.stream()
                .map(broker -> senders.apply(broker)
                        .request(withoutKeys(broker, topic), KeyApis.VERSION, ReadKeysResponse.class)
                        .exceptionally(failure -> null))
                .toList();
        return Futures.all(responses)
                .thenApply(all -> of(all.stream().filter(Objects::nonNull).toList()));
    }

    private static ReadKeysRequest withoutKeys(int broker, String topic) {
        return new ReadKeysRequest(
                broker,
                topic,
                List.of(),
                KeyQuery.ALL_PARTITIONS,
                false,
                KeyQuery.NO_TIME,
                Uuid.ZERO_UUID,
                Map.of(),
                Map.of(),
                1,
                1);
    }

    static KeyIndexState of(List<ReadKeysResponse> responses) {
        OptionalInt slowest = responses.stream()
                .mapToInt(ReadKeysResponse::buildPercent)
                .filter(percent -> percent >= 0)
                .min();
        List<ReadKeysResponse> ready = responses.stream()
                .filter(response -> response.error() == Errors.NONE)
                .toList();
        List<Integer> brokers = ready.stream().map(ReadKeysResponse::broker).toList();
        boolean all = !ready.isEmpty() && ready.stream().allMatch(response -> brokers.containsAll(response.leaders()));
        return new KeyIndexState(slowest.isEmpty() && all ? OptionalInt.of(READY) : slowest);
    }

    public boolean isReady() {
        return percent.orElse(0) == READY;
    }

    public String name() {
        return percent.isEmpty() ? "unknown" : isReady() ? "ready" : "building";
    }

    /** Returns the JSON form of the HTTP API and the command line. */
    public Fields fields() {
        return Fields.of("state", name()).withIf(percent.isPresent(), "percent", percent.orElse(0));
    }
}
