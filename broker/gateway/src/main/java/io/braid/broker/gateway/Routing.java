package io.braid.broker.gateway;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The forwarding rules of one API: which broker receives each part, and how responses are retried and merged. Depends
 * only on its arguments, and modifies only responses. Stateless.
 */
interface Routing {

    /** The broker id for a part that no broker can currently serve. */
    int NO_BROKER = -1;

    /**
     * A response, split into a final and a retriable portion.
     *
     * @param settled the portion that the client may receive
     * @param retry the part to retry, because it had no effect or a retry cannot duplicate its effect
     * @param errorResponse the response that the client receives for {@code retry} if it is never retried
     */
    record Classification(
            Optional<ApiMessage> settled, Optional<ApiMessage> retry, Optional<ApiMessage> errorResponse) {
        static Classification settled(ApiMessage response) {
            return new Classification(Optional.of(response), Optional.empty(), Optional.empty());
        }

        static Classification retriable(ApiMessage part, ApiMessage rejection) {
            return new Classification(Optional.empty(), Optional.of(part), Optional.of(rejection));
        }
    }

    /** Splits a request by serving broker, which may be {@link #NO_BROKER}. */
    Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request);

    /** Returns whether a broker serves every item of a part, according to the map. */
    default boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return true;
    }

    /**
     * Returns the ordering keys of a part. Requests that share a key must take effect in order. Empty if brokers
     * enforce the order themselves or it does not matter.
     */
    default Set<OrderingKey> orderingKeys(ClusterMap map, ApiMessage part) {
        return Set.of();
    }

    /**
     * Returns whether a request may be sent before an earlier one with the same key has completed. This is safe only if
     * brokers can detect duplicate or reordered retries when both responses are lost.
     */
    default boolean canPipeline() {
        return true;
    }

    /**
     * Classifies a part that needs a retry although later requests have already changed the keys in {@code overtaken}.
     * Items whose retry would undo these changes without the broker noticing are failed instead.
     */
    default Classification late(ClusterMap map, short version, ApiMessage part, Set<OrderingKey> overtaken) {
        return new Classification(Optional.empty(), Optional.of(part), Optional.empty());
    }

    /** Returns the response for a part that no broker can serve. */
    ApiMessage unserved(short version, ApiMessage part);

    /** Classifies a part that no broker has processed. */
    default Classification unsent(short version, ApiMessage part) {
        return Classification.retriable(part, unserved(version, part));
    }

    /**
     * Adds the broker's id to a response that clients might otherwise attribute to another broker. May modify the
     * response.
     */
    default ApiMessage from(int broker, ApiMessage response) {
        return response;
    }

    /**
     * Classifies a broker's response to a part. By default, nothing is retried.
     *
     * @param early whether an earlier request with the same key is unfinished, which may have caused a rejection
     */
    default Classification classify(
            ClusterMap map, short version, ApiMessage part, ApiMessage response, BooleanSupplier early) {
        return Classification.settled(response);
    }

    /** Classifies a part whose response was lost, so that its effect is unknown. By default, the part fails. */
    default Classification lost(ClusterMap map, short version, ApiMessage part) {
        return Classification.settled(unserved(version, part));
    }

    /** Returns whether a part may have taken effect, given its {@link Classification#errorResponse}. */
    default boolean leavesDoubt(ApiMessage errorResponse) {
        return false;
    }

    /** Removes the errors that would wrongly promise that a request had no effect. May modify the response. */
    default ApiMessage inDoubt(ApiMessage request, ApiMessage response) {
        return response;
    }

    /** Merges responses, which it may modify. The default suits a request that is never split. */
    default ApiMessage join(short version, List<ApiMessage> responses) {
        return responses.get(0);
    }
}
