package io.braid.broker.gateway;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends a request to every broker and merges the responses. Stateless.
 *
 * @param <R> the response type
 */
final class EveryBrokerRouting<R extends ApiMessage> implements Routing {
    private final Function<R, Short> error;
    private final Function<List<R>, R> join;
    private final KeyRouting.Failure failure;
    private final BiConsumer<Integer, R> sign;

    /**
     * @param error returns the top-level error code of a response
     * @param join merges successful responses
     */
    EveryBrokerRouting(Function<R, Short> error, Function<List<R>, R> join, KeyRouting.Failure failure) {
        this(error, join, failure, (broker, answer) -> {});
    }

    /** @param sign adds a broker's id to its response */
    EveryBrokerRouting(
            Function<R, Short> error,
            Function<List<R>, R> join,
            KeyRouting.Failure failure,
            BiConsumer<Integer, R> sign) {
        this.sign = sign;
        this.error = error;
        this.join = join;
        this.failure = failure;
    }

    @Override
    public Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        Map<Integer, ApiMessage> parts = new LinkedHashMap<>();
        map.brokers()
                .forEach(broker -> parts.put(
                        broker, (ApiMessage) request.duplicate())); // parts are matched to responses by identity
        return parts.isEmpty() ? Map.of(map.self(), request) : parts;
    }

    @Override
    public ApiMessage unserved(short version, ApiMessage part) {
        return failure.of(version, part, Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Override
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    public ApiMessage from(int broker, ApiMessage answer) {
        sign.accept(broker, (R) answer);
        return answer;
    }

    /** Never retries, because a retry would go to all brokers and duplicate the responses already received. */
    @Override
    public Sorted unsent(short version, ApiMessage part) {
        return Sorted.settled(unserved(version, part));
    }

    /** Never retries: if one broker fails, the entire request fails and the client retries. */
    @Override
    public Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early) {
        return Sorted.settled(answer);
    }

    @Override
    public Sorted lost(ClusterMap map, short version, ApiMessage part) {
        return Sorted.settled(unserved(version, part));
    }

    @Override
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    public ApiMessage join(short version, List<ApiMessage> answers) {
        List<R> all = answers.stream().map(answer -> (R) answer).toList();
        return all.stream()
                .filter(answer -> error.apply(answer) != Errors.NONE.code())
                .findFirst()
                .orElseGet(() -> join.apply(all));
    }
}
