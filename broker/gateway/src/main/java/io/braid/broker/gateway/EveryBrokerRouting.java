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
 * Requests for what all brokers have: each is asked, and the answer has it all. Stateless.
 *
 * @param <R> the response
 */
final class EveryBrokerRouting<R extends ApiMessage> implements Routing {
    private final Function<R, Short> error;
    private final Function<List<R>, R> join;
    private final KeyRouting.Failure failure;
    private final BiConsumer<Integer, R> sign;

    /**
     * @param error code of a response that says that a broker could not tell
     * @param join one response of several without errors
     */
    EveryBrokerRouting(Function<R, Short> error, Function<List<R>, R> join, KeyRouting.Failure failure) {
        this(error, join, failure, (broker, answer) -> {});
    }

    /** @param sign puts the id of a broker into its answer */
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
                .forEach(broker -> parts.put(broker, (ApiMessage) request.duplicate())); // to tell the answers apart
        return parts.isEmpty() ? Map.of(map.self(), request) : parts;
    }

    @Override
    public ApiMessage unserved(short version, ApiMessage part) {
        return failure.of(version, part, Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Override
    @SuppressWarnings("unchecked") // a routing gets messages of its API only
    public ApiMessage from(int broker, ApiMessage answer) {
        sign.accept(broker, (R) answer);
        return answer;
    }

    /** Asked again, a part would go to all brokers, and those that have answered would be in the answer twice. */
    @Override
    public Sorted unsent(short version, ApiMessage part) {
        return Sorted.settled(unserved(version, part));
    }

    /** All or nothing: the client asks again when one broker could not tell. */
    @Override
    public Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early) {
        return Sorted.settled(answer);
    }

    @Override
    public Sorted lost(ClusterMap map, short version, ApiMessage part) {
        return Sorted.settled(unserved(version, part));
    }

    @Override
    @SuppressWarnings("unchecked") // a routing gets messages of its API only
    public ApiMessage join(short version, List<ApiMessage> answers) {
        List<R> all = answers.stream().map(answer -> (R) answer).toList();
        return all.stream()
                .filter(answer -> error.apply(answer) != Errors.NONE.code())
                .findFirst()
                .orElseGet(() -> join.apply(all));
    }
}
