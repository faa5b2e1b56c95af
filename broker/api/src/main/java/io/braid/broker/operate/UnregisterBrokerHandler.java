package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles UnregisterBroker (KIP-631). Unlike Kafka, it rejects the request while the broker is running or holds
 * replicas.
 */
public record UnregisterBrokerHandler(MetadataSource metadata)
        implements RespondingHandler<UnregisterBrokerRequestData, UnregisterBrokerResponseData> {
    @Override
    public CompletableFuture<UnregisterBrokerResponseData> respond(
            Caller caller, short version, UnregisterBrokerRequestData request) {
        return metadata.submit(new Command.UnregisterBroker(request.brokerId()))
                .thenApply(result -> new UnregisterBrokerResponseData()
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.ok() ? null : result.message()));
    }

    @Override
    public UnregisterBrokerResponseData failure(short version, UnregisterBrokerRequestData request, Errors error) {
        return new UnregisterBrokerResponseData().setErrorCode(error.code()).setErrorMessage(error.message());
    }
}
