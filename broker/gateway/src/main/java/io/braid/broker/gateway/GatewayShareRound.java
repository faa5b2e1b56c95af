package io.braid.broker.gateway;

import io.braid.broker.handler.LongPoll;
import io.braid.broker.handler.PartitionLeaderHints;
import io.braid.broker.queue.session.ShareRequest;
import io.braid.broker.queue.session.ShareResponse;
import io.braid.broker.share.QueueId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * One share request in a gateway. Acknowledgements are forwarded first. While the session has a backlog, the round then
 * queries one leader after another for the remaining demand, so no surplus is locked. Otherwise all leaders wait concurrently, and the
 * first response ends the others' waits. Responses hold locks, so the round collects all of them. Owned by the connection's event loop.
 */
final class GatewayShareRound {
    private final GatewayClient client;
    private final SplitShareSession session;
    private final ShareRequest request;
    private final int lockDurationMs;
    private final Runnable onEnded;
    private final ShareResponse response;
    private final ForwardedAcknowledgements acknowledgements;
    private final MergedDeliveries deliveries;
    private final LongPoll poll;

    /** The leaders that are waiting for records and have not been told to respond. */
    private final Set<Integer> parked = new HashSet<>();

    private int fetchesInFlight;
    private boolean needsRetry;
    private ApiError leaderError = ApiError.NONE;

    /** The ShareAcknowledge requests in flight, plus one until the fetch has ended. */
    private int unfinished = 1;

    GatewayShareRound(
            GatewayClient client,
            SplitShareSession session,
            ShareRequest request,
            int lockDurationMs,
            Runnable onEnded) {
        this.client = client;
        this.session = session;
        this.request = request;
        this.lockDurationMs = lockDurationMs;
        this.onEnded = onEnded;
        this.response = new ShareResponse(request);
        this.acknowledgements = new ForwardedAcknowledgements(client, request);
        this.deliveries = new MergedDeliveries(request, acknowledgements);
        this.poll = request.newPoll(this::endWaits);
    }

    void start() {
        acknowledgements.split().forEach((broker, batches) -> {
            unfinished++;
            acknowledgements.send(broker, batches, result -> {
                result.mute(request.context());
                acknowledgements.report(batches.keySet(), result, response);
                onPartFinished();
            });
        });
        if (request.closes()) {
            for (int broker : session.contactedBrokers()) {
                unfinished++;
                acknowledgements.closeSession(broker, result -> onPartFinished());
            }
        }
        if (request.opens()) {
            request.added().forEach(response::partition);
        }
        if (!request.wantsRecords()) {
            onPartFinished();
            return;
        }
        List<LeaderShareSession> all = session.leaders(client.map());
        if (all.size() > 1
                && (poll.isDue() || (session.hasBacklog && request.data().minBytes() <= 1))) {
            fetchInTurn(all, 0);
        } else {
            fetchConcurrently(all);
        }
    }

    /** Responds as soon as the leaders have returned the records that are available now. */
    void expire() {
        poll.expire();
    }

    void abandon() {
        deliveries.returnAll();
        expire();
    }

    private boolean isConnected() {
        return !request.context().connection().closed();
    }

    private void fetchInTurn(List<LeaderShareSession> all, int next) {
        if (next < all.size() && !deliveries.isFull()) {
            fetch(
                    all.get(next),
                    0,
                    deliveries.recordsLeft(),
                    deliveries.bytesLeft(),
                    complete -> fetchInTurn(all, next + 1));
        } else if (deliveries.isEmpty() && !poll.isDue()) {
            fetchConcurrently(all);
        } else {
            endFetch();
        }
    }

    private void fetchConcurrently(List<LeaderShareSession> all) {
        needsRetry = all.isEmpty();
        fetchesInFlight = all.size() + 1; // responses may arrive during the loop
        for (LeaderShareSession leader : all) {
            parked.add(leader.broker);
            poll.parkWithoutTimer();
            fetch(
                    leader,
                    poll.leftMs(),
                    deliveries.recordsLeft(),
                    request.data().maxBytes() / all.size(),
                    complete -> {
                        boolean unprompted = parked.remove(leader.broker);
                        // A leader also responds early without records, when it needs the client's acknowledgements.
                        if ((complete && unprompted) || !deliveries.isEmpty()) {
                            expire();
                        } else if (!complete && !needsRetry) {
                            needsRetry = true;
                            client.onChange(GatewayClient.RETRY_MS, poll::wake);
                        }
                        onConcurrentFetchEnded();
                    });
        }
        onConcurrentFetchEnded();
    }

    private void onConcurrentFetchEnded() {
        if (--fetchesInFlight > 0) {
            return;
        }
        if (needsRetry && deliveries.isEmpty() && !poll.isDue()) {
            client.onChange(
                    Math.min(poll.leftMs(), GatewayClient.RETRY_MS),
                    () -> fetchConcurrently(session.leaders(client.map())));
        } else {
            endFetch();
        }
    }

    private void endWaits() {
        List<Integer> brokers = List.copyOf(parked);
        parked.clear();
        brokers.forEach(client::endFetchWait);
    }

    /** @param then receives whether the leader served all its partitions */
    private void fetch(LeaderShareSession leader, int waitMs, int maxRecords, int maxBytes, Consumer<Boolean> then) {
        if (leader.broker == Routing.NO_BROKER) {
            then.accept(false);
            return;
        }
        ShareFetchRequestData part = leader.nextFetch(request)
                .setMaxWaitMs(waitMs)
                .setMaxRecords(maxRecords)
                .setMaxBytes(maxBytes);
        client.sendTo(
                leader.broker,
                request.context(),
                part,
                this::isConnected,
                result -> then.accept(merge(leader, result)));
    }

    private boolean merge(LeaderShareSession leader, ForwardResult result) {
        result.mute(request.context());
        var data = (ShareFetchResponseData) result.response()
                .orElseGet(() -> new ShareFetchResponseData().setErrorCode(Errors.SHARE_SESSION_NOT_FOUND.code()));
        response.throttleAtLeast(data.throttleTimeMs());
        Errors error = Errors.forCode(data.errorCode());
        if (error != Errors.NONE) {
            leader.reopen();
            if (error == Errors.SHARE_SESSION_NOT_FOUND || error == Errors.INVALID_SHARE_SESSION_EPOCH) {
                return false;
            }
            leaderError = new ApiError(error, data.errorMessage());
        }
        boolean complete = true;
        for (var topic : data.responses()) {
            for (var partition : topic.partitions()) {
                QueueId id = new QueueId(request.group(), topic.topicId(), partition.partitionIndex());
                if (!partition.acquiredRecords().isEmpty()) {
                    deliveries.add(leader.broker, id, partition);
                } else if (isMisrouted(id, Errors.forCode(partition.errorCode()))) {
                    complete = false;
                } else if (partition.errorCode() != Errors.NONE.code()) {
                    response.setFetchError(id, new ApiError(partition.errorCode(), partition.errorMessage()));
                }
            }
        }
        deliveries.returnSurplus();
        return complete;
    }

    /** Returns whether an error only means that the metadata of the gateway or the leader is stale. */
    private boolean isMisrouted(QueueId id, Errors error) {
        boolean unknown = error == Errors.UNKNOWN_TOPIC_ID || error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
        return PartitionLeaderHints.isStale(error) || (unknown && client.map().has("", id.topicId(), id.partition()));
    }

    private void endFetch() {
        session.hasBacklog = deliveries.isFull();
        onPartFinished();
    }

    private void onPartFinished() {
        if (--unfinished > 0) {
            return;
        }
        // An error of the entire request would hide the results of the other leaders.
        if (leaderError.isFailure()
                && deliveries.isEmpty()
                && request.acknowledgements().isEmpty()) {
            ShareResponse.reject(request, leaderError);
        } else {
            deliveries.moveTo(response);
            response.send(lockDurationMs);
        }
        onEnded.run();
    }
}
