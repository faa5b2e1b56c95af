package io.braid.broker.quota;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.HandlerTable;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.TopicLimits;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Keeps clients within their quotas. A client that exceeds one gets its response immediately, with the time to wait (KIP-219). If it
 * sends more anyway, on any connection, those requests wait before they are served. Thread-safe.
 */
public final class ClientThrottle implements RequestHandler {
    private final HandlerTable handlers;
    private final Supplier<ClusterImage> metadata;
    private final Authorizer authorizer;
    private final QuotaAccounts accounts;
    private final HeldBytes held;

    /** @param requestBytes the memory budget for all client requests */
    public ClientThrottle(
            HandlerTable handlers,
            Supplier<ClusterImage> metadata,
            Authorizer authorizer,
            QuotaAccounts accounts,
            long requestBytes) {
        this.handlers = handlers;
        this.metadata = metadata;
        this.authorizer = authorizer.quietly();
        this.accounts = accounts;
        this.held = new HeldBytes(requestBytes);
    }

    @Override
    public void handle(RequestContext request) {
        if (request.apiKey() == ApiKeys.ALTER_CLIENT_QUOTAS.id) {
            // The image thread would apply the change only some time after the response.
            request.beforeResponse(response -> accounts.onImage(metadata.get(), Optional.empty()));
        }
        // Before authentication all clients are ANONYMOUS, so one of them could delay the authentication of all
        // others.
        if ((accounts.isEmpty() && held.isEmpty()) || !request.connection().loggedIn()) {
            handlers.handle(request);
            return;
        }
        RequestUsage usage = new RequestUsage(accounts, request);
        if (accounts.uses(QuotaKey.PRODUCER_BYTE_RATE) && request.body() instanceof ProduceRequestData produce) {
            usage.write(accounts.of(QuotaKey.PRODUCER_BYTE_RATE, request), request.sizeBytes());
            bytesByPrefix(request, produce).forEach((prefix, bytes) -> usage.write(accounts.ofPrefix(prefix), bytes));
        } else if (accounts.uses(QuotaKey.CONTROLLER_MUTATION_RATE) && TopicMutations.changesTopics(request)) {
            usage.mutate(TopicMutations.of(request.body(), metadata.get()));
        }
        boolean queued = request.connection()
                .get(ThrottledConnection.class)
                .filter(ThrottledConnection::holdsRequests)
                .isPresent();
        if (queued || usage.admissionMs() > 0) {
            throttled(request.connection()).hold(usage);
        } else {
            serve(usage);
        }
    }

    private void serve(RequestUsage usage) {
        RequestContext request = usage.request();
        List<Delay> pause = usage.start();
        if (!pause.isEmpty() && !request.isForwarded()) {
            throttled(request.connection()).pause(request, pause);
        }
        if (usage.isRejected()) {
            handlers.reject(request, Errors.THROTTLING_QUOTA_EXCEEDED);
        } else {
            handlers.handle(request);
        }
        usage.handled();
    }

    private ThrottledConnection throttled(ConnectionState connection) {
        return connection.get(ThrottledConnection.class).orElseGet(() -> {
            ThrottledConnection created = new ThrottledConnection(connection, held, accounts::nowNs, this::serve);
            connection.put(created);
            return created;
        });
    }

    /**
     * Sums the produced bytes per topic prefix that has a byte rate quota. Skips topics that the client may not write
     * to, so that it cannot use up their quota.
     */
    private Map<String, Double> bytesByPrefix(RequestContext request, ProduceRequestData produce) {
        ClusterImage image = metadata.get();
        Map<String, Double> bytes = new HashMap<>();
        for (ProduceRequestData.TopicProduceData sent : produce.topicData()) {
            Optional<TopicImage> topic = sent.name().isEmpty() ? image.topic(sent.topicId()) : image.topic(sent.name());
            if (topic.isEmpty()) {
                continue;
            }
            String name = topic.get().name();
            for (TopicLimits.Usage prefix : image.topicLimits().of(name)) {
                if (prefix.limits().get(QuotaKey.PRODUCER_BYTE_RATE.key()) != null
                        && authorizer.allowsOnTopic(Caller.of(request), AclOperation.WRITE, name)) {
                    bytes.merge(prefix.prefix(), bytes(sent), Double::sum);
                }
            }
        }
        return bytes;
    }

    private static double bytes(ProduceRequestData.TopicProduceData topic) {
        double bytes = 0;
        for (ProduceRequestData.PartitionProduceData partition : topic.partitionData()) {
            bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
        }
        return bytes;
    }
}
