package io.braid.broker.gateway;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * How the requests of one API are passed on: who gets which part, and what becomes of the answers. It decides from what it is given, and changes
 * nothing but answers. Stateless.
 */
interface Routing {

    /** In place of a broker: none can serve the part now. */
    int NOBODY = -1;

    /**
     * An answer, sorted.
     *
     * @param settled what the client may see
     * @param again what should be asked again, because it had no effect where it was asked, or none that a repetition could double
     * @param refusal what the client gets for {@code again} if that is never done
     */
    record Sorted(Optional<ApiMessage> settled, Optional<ApiMessage> again, Optional<ApiMessage> refusal) {
        static Sorted settled(ApiMessage answer) {
            return new Sorted(Optional.of(answer), Optional.empty(), Optional.empty());
        }

        static Sorted refused(ApiMessage part, ApiMessage refusal) {
            return new Sorted(Optional.empty(), Optional.of(part), Optional.of(refusal));
        }
    }

    /** The parts of a request by the brokers that serve them, {@link #NOBODY} included. */
    Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request);

    /** Whether a broker serves all that a part is about, as far as the map knows. */
    default boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return true;
    }

    /**
     * What a part changes: of two requests that change the same, the later one must not take effect first. Empty where brokers see to that themselves,
     * or where it does not matter.
     */
    default Set<Subject> changed(ClusterMap map, ApiMessage part) {
        return Set.of();
    }

    /**
     * Whether a request may follow another one that changes the same before that is answered. If the answers to both are lost and both are sent again,
     * brokers have to notice.
     */
    default boolean followsAtOnce() {
        return true;
    }

    /**
     * A part that is to be asked again, though later requests have changed {@code overtaken}: what would undo their effect, and no broker would
     * notice, is settled.
     */
    default Sorted late(ClusterMap map, short version, ApiMessage part, Set<Subject> overtaken) {
        return new Sorted(Optional.empty(), Optional.of(part), Optional.empty());
    }

    /** The answer to a part that nobody can serve. */
    ApiMessage unserved(short version, ApiMessage part);

    /** A part that no broker has looked at. */
    default Sorted unsent(short version, ApiMessage part) {
        return Sorted.refused(part, unserved(version, part));
    }

    /** An answer with the broker's id where clients would take what it says for that of another one; it may be changed. */
    default ApiMessage from(int broker, ApiMessage answer) {
        return answer;
    }

    /**
     * Sorts what a broker answered to a part.
     *
     * @param early whether an earlier request that changes the same is not done yet, which may be why this one was refused
     */
    Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early);

    /** A part that was sent and whose answer will not come: whether it had an effect is not known. */
    Sorted lost(ClusterMap map, short version, ApiMessage part);

    /** One answer of several, which it may use up. */
    ApiMessage join(short version, List<ApiMessage> answers);
}
