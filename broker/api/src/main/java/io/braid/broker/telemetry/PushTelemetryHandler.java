package io.braid.broker.telemetry;

import io.braid.broker.access.Caller;
import io.braid.broker.audit.AuditLog;
import io.braid.broker.config.key.TelemetryKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.ClientSoftware;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles PushTelemetry. A client stops its telemetry permanently after most errors, so a push that may succeed later
 * gets THROTTLING_QUOTA_EXCEEDED. Thread-safe.
 */
public final class PushTelemetryHandler
        implements RespondingHandler<PushTelemetryRequestData, PushTelemetryResponseData> {
    /** The maximum number of pushes that await decoding. A waiting push delays its connection's later responses. */
    public static final int MAX_PENDING = 32;

    private static final Logger LOG = LoggerFactory.getLogger(PushTelemetryHandler.class);

    private final MetricSubscriptions subscriptions;
    private final PushedMetrics pushed;
    private final Executor decoder;
    private final int maxBytes;
    private final int maxSeries;
    private final Semaphore pending = new Semaphore(MAX_PENDING);
    private final LongAdder rejected = new LongAdder();
    private final LongAdder dropped = new LongAdder();

    PushTelemetryHandler(
            ConfigValues config, MetricSubscriptions subscriptions, PushedMetrics pushed, Executor decoder) {
        this.subscriptions = subscriptions;
        this.pushed = pushed;
        this.decoder = decoder;
        this.maxBytes = config.get(TelemetryKeys.MAX_BYTES);
        this.maxSeries = config.get(TelemetryKeys.MAX_SERIES_PER_CLIENT);
    }

    public long rejectedPushes() {
        return rejected.sum();
    }

    public long droppedSeries() {
        return dropped.sum();
    }

    @Override
    public CompletableFuture<PushTelemetryResponseData> respondTo(
            RequestContext context, PushTelemetryRequestData request) {
        return enqueue(Caller.of(context), ClientSoftware.of(context.connection()), request);
    }

    @Override
    public CompletableFuture<PushTelemetryResponseData> respond(
            Caller caller, short version, PushTelemetryRequestData request) {
        return enqueue(caller, ClientSoftware.UNKNOWN, request);
    }

    @Override
    public PushTelemetryResponseData failure(short version, PushTelemetryRequestData request, Errors error) {
        return response(error);
    }

    private static PushTelemetryResponseData response(Errors error) {
        return new PushTelemetryResponseData().setErrorCode(error.code());
    }

    private CompletableFuture<PushTelemetryResponseData> enqueue(
            Caller caller, ClientSoftware software, PushTelemetryRequestData request) {
        ClientInstance client = new ClientInstance(request.clientInstanceId(), caller, software);
        if (!pending.tryAcquire()) {
            return CompletableFuture.completedFuture(response(reject(
                    client,
                    Errors.THROTTLING_QUOTA_EXCEEDED,
                    MAX_PENDING + " pushes are already waiting; raise interval.ms of the subscriptions")));
        }
        return CompletableFuture.supplyAsync(() -> response(accept(client, request)), decoder)
                .whenComplete((response, failure) -> pending.release());
    }

    private Errors accept(ClientInstance client, PushTelemetryRequestData request) {
        if (Uuid.RESERVED.contains(client.id())) {
            return reject(client, Errors.INVALID_REQUEST, "the push has no client instance id");
        }
        RequestedMetrics requested = subscriptions.of(client);
        if (request.subscriptionId() != requested.subscriptionId(client.id())) {
            pushed.remove(client);
            return Errors.UNKNOWN_SUBSCRIPTION_ID; // the regular way to announce a changed subscription
        }
        if (requested.prefixes().isEmpty()) {
            return Errors.NONE;
        }
        byte codec = request.compressionType();
        if (codec != CompressionType.NONE.id && !GetTelemetrySubscriptionsHandler.CODECS.contains(codec)) {
            return reject(client, Errors.UNSUPPORTED_COMPRESSION_TYPE, "the compression type " + codec + " is unknown");
        }
        // Clients send their first push after half an interval at the earliest.
        if (!request.terminating() && pushed.hasPushedWithin(client, requested.intervalMs() / 2)) {
            return reject(client, Errors.THROTTLING_QUOTA_EXCEEDED, "the client pushes more often than interval.ms");
        }
        try {
            Optional<byte[]> payload = decompress(request.metrics(), CompressionType.forId(codec));
            if (payload.isEmpty()) {
                return reject(
                        client,
                        Errors.TELEMETRY_TOO_LARGE,
                        "the metrics exceed " + TelemetryKeys.MAX_BYTES + "=" + maxBytes
                                + "; subscribe to fewer metrics or raise the limit");
            }
            return store(client, new OtlpReader(payload.get(), requested::includes, maxSeries), requested, request);
        } catch (IOException e) {
            return reject(client, Errors.INVALID_RECORD, "the metrics are malformed: " + e.getMessage());
        }
    }

    /** Returns the payload, or empty if it is too large before or after decompression. */
    private Optional<byte[]> decompress(ByteBuffer metrics, CompressionType codec) throws IOException {
        if (metrics.remaining() > maxBytes) {
            return Optional.empty();
        }
        if (!metrics.hasRemaining()) {
            return Optional.of(new byte[0]);
        }
        try (InputStream in =
                Decompression.open(codec, metrics.slice(), Decompression.Source.REQUEST, BufferSupplier.NO_CACHING)) {
            byte[] payload = in.readNBytes(maxBytes);
            return in.read() < 0 ? Optional.of(payload) : Optional.empty();
        } catch (DecompressionLimitException e) {
            return Optional.empty();
        } catch (RuntimeException e) { // the codecs throw various exceptions for malformed input
            throw new IOException(e.toString(), e);
        }
    }

    private Errors store(
            ClientInstance client, OtlpReader read, RequestedMetrics requested, PushTelemetryRequestData request) {
        Optional<String> exceeded = pushed.put(client, read.values(), requested.intervalMs(), request.terminating());
        if (exceeded.isPresent()) {
            return reject(
                    client,
                    Errors.THROTTLING_QUOTA_EXCEEDED,
                    "the broker or this user's share has reached " + exceeded.get()
                            + "; subscribe to fewer clients or metrics, or raise the limit");
        }
        if (read.dropped() > 0) {
            dropped.add(read.dropped());
            LOG.warn(
                    "event=telemetry_series_dropped client={} count={} reason=\"the series exceed {}={}, are too long,"
                            + " or are neither gauges nor sums\"",
                    AuditLog.quoted(client.clientId()),
                    read.dropped(),
                    TelemetryKeys.MAX_SERIES_PER_CLIENT,
                    maxSeries);
        }
        return Errors.NONE;
    }

    /** Logs the reason, because the response has no error message. */
    private Errors reject(ClientInstance client, Errors error, String reason) {
        rejected.increment();
        LOG.warn(
                "event=telemetry_rejected client={} error={} reason={}",
                AuditLog.quoted(client.clientId()),
                error,
                AuditLog.quoted(reason));
        return error;
    }
}
