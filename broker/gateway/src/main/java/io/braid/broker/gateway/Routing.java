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
    int NOBODY = -1;

    /**
     * A response, split into a final and a retriable portion.
     *
     * @param settled the portion that the client may receive
     * @param again the part to retry, because it had no effect or a retry cannot duplicate its effect
     * @param refusal the response that the client receives for {@code again} if it is never retried
     */
    record Sorted(Optional<ApiMessage> settled, Optional<ApiMessage> again, Optional<ApiMessage> refusal) {
        static Sorted settled(ApiMessage answer) {
            return new Sorted(Optional.of(answer), Optional.empty(), Optional.empty());
        }

        static Sorted refused(ApiMessage part, ApiMessage refusal) {
            return new Sorted(Optional.empty(), Optional.of(part), Optional.of(refusal));
        }
    }

    /** Splits a request by serving broker, which may be {@link #NOBODY}. */
    Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request);

    /** Returns whether a broker serves every item of a part, according to the map. */
    default boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return true;
    }

    /**
     * Returns the ordering keys of a part. Requests that share a key must take effect in order. Empty if brokers
     * enforce the order themselves or it does not matter.
     */
    default Set<Subject> changed(ClusterMap map, ApiMessage part) {
        return Set.of();
    }

    /**
     * Returns whether a request may be sent before an earlier one with the same key has completed. This requires that
     * brokers detect the retries if both responses are lost.
     */
    default boolean followsAtOnce() {
        return true;
    }

    /**
     * Classifies a part that needs a retry although later requests have changed {@code overtaken}. Items that would
     * undo these changes undetected are failed instead.
     */
    default Sorted late(ClusterMap map, short version, ApiMessage part, Set<Subject> overtaken) {
        return new Sorted(Optional.empty(), Optional.of(part), Optional.empty());
    }

    /** Returns the response for a part that no broker can serve. */
    ApiMessage unserved(short version, ApiMessage part);

    /** Classifies a part that no broker has processed. */
    default Sorted unsent(short version, ApiMessage part) {
        return Sorted.refused(part, unserved(version, part));
    }

    /**
     * Adds the broker's id to a response that clients might otherwise attribute to another broker. May modify the
     * response.
     */
    default ApiMessage from(int broker, ApiMessage answer) {
        return answer;
    }

    /**
     * Classifies a broker's response to a part.
     *
     * @param early whether an earlier request with the same key is unfinished, which may have caused a rejection
     */
    Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early);

    /** Classifies a part whose response was lost, so that its effect is unknown. */
    Sorted lost(ClusterMap map, short version, ApiMessage part);

    /** Merges responses, which it may modify. */
    ApiMessage join(short version, List<ApiMessage> answers);
}
