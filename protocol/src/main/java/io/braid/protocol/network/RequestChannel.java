package io.braid.protocol.network;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/** An established connection, which a {@link ReconnectingLink} can replace. Thread-safe. */
public interface RequestChannel extends AutoCloseable {
    CompletableFuture<ApiMessage> send(short apiKey, short version, ApiMessage request, Duration timeout);

    boolean isOpen();

    @Override
    void close();
}
