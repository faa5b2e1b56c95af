package io.braid.broker.telemetry;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ClientSoftware;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/** Handles GetTelemetrySubscriptions, which assigns a client its instance id. The broker stores nothing about the client. */
record GetTelemetrySubscriptionsHandler(NodeRuntime runtime, MetricSubscriptions subscriptions, int maxBytes)
        implements RespondingHandler<GetTelemetrySubscriptionsRequestData, GetTelemetrySubscriptionsResponseData> {
    /** In order of preference. */
    static final List<Byte> CODECS = List.of(
            CompressionType.ZSTD.id, CompressionType.LZ4.id, CompressionType.GZIP.id, CompressionType.SNAPPY.id);

    @Override
    public CompletableFuture<GetTelemetrySubscriptionsResponseData> respondTo(
            RequestContext context, GetTelemetrySubscriptionsRequestData request) {
        return subscribe(Caller.of(context), ClientSoftware.of(context.connection()), request);
    }

    @Override
    public CompletableFuture<GetTelemetrySubscriptionsResponseData> respond(
            Caller caller, short version, GetTelemetrySubscriptionsRequestData request) {
        return subscribe(caller, ClientSoftware.UNKNOWN, request);
    }

    private CompletableFuture<GetTelemetrySubscriptionsResponseData> subscribe(
            Caller caller, ClientSoftware software, GetTelemetrySubscriptionsRequestData request) {
        Uuid id = request.clientInstanceId().equals(Uuid.ZERO_UUID) ? runtime.randomUuid() : request.clientInstanceId();
        RequestedMetrics requested = subscriptions.of(new ClientInstance(id, caller, software));
        return CompletableFuture.completedFuture(new GetTelemetrySubscriptionsResponseData()
                .setClientInstanceId(id)
                .setSubscriptionId(requested.subscriptionId(id))
                .setRequestedMetrics(requested.prefixes())
                .setPushIntervalMs(requested.intervalMs())
                .setAcceptedCompressionTypes(CODECS)
                .setTelemetryMaxBytes(maxBytes)
                .setDeltaTemporality(false));
    }

    @Override
    public GetTelemetrySubscriptionsResponseData failure(
            short version, GetTelemetrySubscriptionsRequestData request, Errors error) {
        return new GetTelemetrySubscriptionsResponseData().setErrorCode(error.code());
    }
}
