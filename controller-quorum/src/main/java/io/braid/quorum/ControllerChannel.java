package io.braid.quorum;

import io.braid.image.ControllerImage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A broker's channel to one controller. The messages are the same in process and over a socket. Thread-safe; never
 * blocks.
 */
public interface ControllerChannel extends AutoCloseable {
    /**
     * Sends a request from {@link io.braid.quorum.message}. The future fails with an IOException if the controller is
     * unreachable or does not respond in time; the controller may still have processed the request.
     */
    CompletableFuture<ApiMessage> send(ApiMessage request, Duration timeout);

    /** Returns the controller's node id, or -1 if only its address is known. */
    default int nodeId() {
        return -1;
    }

    /** Returns whether this channel connects to the given controller at its current address. */
    default boolean connectsTo(ControllerImage controller) {
        return target().equals(controller.host() + ":" + controller.controllerPort());
    }

    /** Describes the destination, for logs. */
    String target();

    @Override
    void close();
}
