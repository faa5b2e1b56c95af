package io.braid.broker.gateway;

import java.util.Map;
import java.util.function.ToIntBiFunction;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Forwards a request about one broker to that broker, unchanged. Stateless.
 *
 * @param broker returns the target broker; if it is not alive, this broker handles the request and reports
 *     the error
 */
record BrokerRouting(ToIntBiFunction<ClusterMap, ApiMessage> broker, CoordinatorRouting.Failure failure)
        implements Routing {

    @Override
    public Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        int alive = map.alive(broker.applyAsInt(map, request));
        return Map.of(alive == NO_BROKER ? map.self() : alive, request);
    }

    @Override
    public ApiMessage unserved(short version, ApiMessage part) {
        return failure.of(version, part, Errors.REQUEST_TIMED_OUT);
    }
}
