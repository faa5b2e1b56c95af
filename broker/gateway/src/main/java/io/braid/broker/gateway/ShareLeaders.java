package io.braid.broker.gateway;

import io.braid.protocol.network.RequestContext;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/** The I/O that the share sessions of a gateway client need. Callbacks run on the client's event loop, possibly before the call returns. */
interface ShareLeaders {
    ClusterMap map();

    /** Sends a request on behalf of the client. Requests reach a broker in order. */
    void sendTo(
            int broker,
            RequestContext original,
            ApiMessage part,
            BooleanSupplier wanted,
            Consumer<ForwardResult> served);

    /** Makes a broker complete the client's waiting fetches. */
    void endFetchWait(int broker);

    /** Runs the action when the map changes, or after {@code maxMs}. */
    void onChange(long maxMs, Runnable action);
}
