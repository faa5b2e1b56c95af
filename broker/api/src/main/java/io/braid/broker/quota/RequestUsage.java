package io.braid.broker.quota;

import io.braid.broker.quota.QuotaAccounts.Account;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.scan.ScanFetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The quota usage of one request and the resulting throttle time. Owned by the connection's event loop until the
 * request is served, and then by the thread that responds.
 */
final class RequestUsage {
    /**
     * A request is served immediately up to this debt, which mirrors Kafka's ten-second quota window. Clients that
     * respect their throttle time rarely exceed it; clients that reconnect or add connections do.
     */
    static final long TOLERANCE_MS = 10_000;
    /** The longest wait that cannot be shortened later: muting a connection, or the throttle time of a fetch. */
    static final int MAX_FIXED_WAIT_MS = 1_000;

    private static final int MIN_TIMEOUT_MS = 30_000;
    private static final int MAX_TIMEOUT_MS = 300_000;
    private static final double PERCENT_PER_NS = 100 / 1e9;

    private record Charge(Account account, double amount) {}

    private final QuotaAccounts accounts;
    private final RequestContext request;
    private final Account time;
    private final List<Charge> writes = new ArrayList<>(2);
    private final List<Delay> admission = new ArrayList<>(0);
    private TopicMutations mutations; // null unless the request changes topics under a quota
    private Account mutationAccount;
    private long rejectedForMs;
    private long writeWaitMs; // measured from startNs
    private long startNs;
    private volatile long handledAfterNs = -1;

    RequestUsage(QuotaAccounts accounts, RequestContext request) {
        this.accounts = accounts;
        this.request = request;
        this.time = accounts.of(QuotaKey.REQUEST_PERCENTAGE, request);
        reserve(time, 0);
    }

    RequestContext request() {
        return request;
    }

    /** Charges produced bytes on arrival, so that concurrent requests queue in order. */
    void write(Account account, double bytes) {
        writes.add(new Charge(account, bytes));
        reserve(account, bytes);
    }

    /**
     * Charges the partitions that the request creates or deletes. A client in debt is rejected if it supports
     * THROTTLING_QUOTA_EXCEEDED (KIP-599).
     */
    void mutate(TopicMutations planned) {
        mutationAccount = accounts.of(QuotaKey.CONTROLLER_MUTATION_RATE, request);
        if (TopicMutations.supportsThrottlingError(request)) {
            rejectedForMs = mutationAccount.chargeUnlessInDebt((double) planned.partitions());
        } else {
            reserve(mutationAccount, (double) planned.partitions());
        }
        mutations = isRejected() ? null : planned;
    }

    private void reserve(Account account, double amount) {
        double earlierDebtMs = account.charge(amount) - amount / account.rate() * 1000;
        if (earlierDebtMs > TOLERANCE_MS) {
            admission.add(new Delay(account, earlierDebtMs - TOLERANCE_MS, accounts.nowNs()));
        }
    }

    boolean isRejected() {
        return rejectedForMs > 0;
    }

    /** Returns how long the request must still wait before it is served. */
    long admissionMs() {
        return Delay.remainingMs(admission, accounts.nowNs());
    }

    /** Returns how long the request may wait. After its timeout, a producer has given up and may have resent it. */
    long timeoutMs() {
        return request.body() instanceof ProduceRequestData produce && produce.acks() != 0
                ? Math.min(MAX_TIMEOUT_MS, Math.max(MIN_TIMEOUT_MS, produce.timeoutMs()))
                : MAX_TIMEOUT_MS;
    }

    /** Refunds the quota charged for a request that will not be served, and closes its connection. */
    void drop(String reason) {
        writes.forEach(write -> write.account().charge(-write.amount()));
        if (mutations != null) {
            mutationAccount.charge((double) -mutations.partitions());
        }
        request.close(reason);
    }

    /** Marks the start of handling, and returns the delays after which the connection may send its next request. */
    List<Delay> start() {
        startNs = accounts.nowNs();
        List<Delay> pause = new ArrayList<>(0);
        for (Charge write : writes) {
            int waitMs = write.account().report(write.amount(), write.account().debtMs());
            if (waitMs > 0) {
                writeWaitMs = Math.max(writeWaitMs, waitMs);
                pause.add(new Delay(write.account(), waitMs, startNs));
            }
        }
        request.beforeResponse(this::onResponse);
        return pause;
    }

    /** Marks the end of the event loop's work; the response may come later. */
    void handled() {
        handledAfterNs = accounts.nowNs() - startNs;
    }

    /** @param response null for a request that gets none */
    private void onResponse(ApiMessage response) {
        long elapsedNs = accounts.nowNs() - startNs;
        double percent = (handledAfterNs >= 0 ? handledAfterNs : elapsedNs) * PERCENT_PER_NS;
        long waitMs = time.report(percent, time.charge(percent));
        waitMs = Math.max(waitMs, writeWaitMs - elapsedNs / 1_000_000);
        if (isRejected()) {
            waitMs = Math.max(waitMs, mutationAccount.report(0, rejectedForMs));
        } else if (mutations != null) {
            waitMs = Math.max(waitMs, settleMutations(response));
        } else {
            OptionalLong fetched = fetchedBytes(response);
            waitMs = fetched.isPresent() ? Math.max(waitMs, fetchWaitMs(fetched.getAsLong())) : waitMs;
        }
        if (waitMs > 0) {
            ThrottleTime.set(response, (int) waitMs);
            request.muteAfterResponse((int) Math.min(waitMs, MAX_FIXED_WAIT_MS));
        }
    }

    /**
     * Refunds the charge for topics that failed. Clients that support THROTTLING_QUOTA_EXCEEDED learn of their debt
     * when they next change a topic.
     */
    private int settleMutations(ApiMessage response) {
        long changed = mutations.partitions(response);
        long debtMs = mutationAccount.charge((double) (changed - mutations.partitions()));
        return mutationAccount.report((double) changed, TopicMutations.supportsThrottlingError(request) ? 0 : debtMs);
    }

    /**
     * Returns a short wait, because a consumer in debt gets no records anyway ({@link QuotaAccounts#readQuota}). The wait after an
     * empty response is random, so that consumers that share a quota do not always return in the same order.
     */
    private int fetchWaitMs(long bytes) {
        Account account = accounts.of(QuotaKey.CONSUMER_BYTE_RATE, request);
        long waitMs = Math.min(account.debtMs(), MAX_FIXED_WAIT_MS);
        if (bytes == 0) {
            waitMs -= request.runtime().fastRandom().nextLong(waitMs / 2 + 1);
        }
        return account.report((double) bytes, waitMs);
    }

    /** Returns the size of the records in a response, or empty if its request reads none. */
    static OptionalLong fetchedBytes(ApiMessage response) {
        if (response instanceof FetchResponseData fetched) {
            return OptionalLong.of(bytes(fetched));
        }
        if (response instanceof ScanFetchResponse scanned) {
            return OptionalLong.of(bytes(scanned));
        }
        if (response instanceof ReadKeysResponse found) {
            return OptionalLong.of(bytes(found));
        }
        return response instanceof ShareFetchResponseData fetched
                ? OptionalLong.of(bytes(fetched))
                : OptionalLong.empty();
    }

    private static long bytes(ScanFetchResponse response) {
        return response.results().stream()
                .flatMap(result -> result.shards().stream())
                .mapToLong(shard -> shard.batches().sizeInBytes())
                .sum();
    }

    private static long bytes(ReadKeysResponse response) {
        return Stream.concat(
                        response.results().stream().flatMap(result -> result.records().stream()),
                        response.listed().stream()
                                .flatMap(listed -> listed.keys().stream())
                                .map(ReadKeysResponse.ListedKey::latest))
                .mapToLong(KeyRecord::sizeInBytes)
                .sum();
    }

    private static long bytes(ShareFetchResponseData response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(partition -> partition.records().sizeInBytes())
                .sum();
    }

    private static long bytes(FetchResponseData response) {
        long bytes = 0;
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
            }
        }
        return bytes;
    }
}
