package io.braid.broker.handler;

import io.braid.controller.state.MetadataBudget;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps one user from filling the metadata budget. Once the metadata reaches the reserve, each user may add only a small allowance.
 * The metadata does not record owners, so each broker counts this growth in memory until the reserve is free again. ANONYMOUS is exempt,
 * because it represents all clients of a cluster without authentication. Thread-safe.
 */
public final class MetadataShares {
    public static final MetadataShares UNLIMITED = new MetadataShares(() -> ClusterImage.EMPTY, () -> Long.MAX_VALUE);

    /** The start of the reserve, in percent of the budget. The controller stops all tenants at 90%. */
    public static final int RESERVE_START_PERCENT = 85;

    /** One user's allowance over all brokers, in percent of the budget. */
    public static final int ALLOWANCE_PERCENT = 1;

    static final String EXHAUSTED = "the cluster's metadata is near its limit (" + MetadataBudget.SETTING
            + "), and the request exceeds your share of the rest; delete topics or configs, or increase the heap of all nodes";

    private final Supplier<ClusterImage> image;
    private final LongSupplier limitBytes;

    // Guarded by this.
    private final Map<Principal, Long> charged = new HashMap<>();
    private long inFlightBytes;

    public MetadataShares(Supplier<ClusterImage> image, LongSupplier limitBytes) {
        this.image = image;
        this.limitBytes = limitBytes;
    }

    /**
     * Starts a change if the user has room for it, and otherwise completes with the rejection.
     *
     * @param maxBytes the most that the change can add; the unused part is refunded when the change completes
     */
    public <T> CompletableFuture<T> admit(
            Principal user, long maxBytes, Supplier<CompletableFuture<T>> change, Supplier<T> rejection) {
        if (maxBytes == 0 || user.equals(Principal.ANONYMOUS)) {
            return change.get();
        }
        ClusterImage before = image.get();
        long charge = tryCharge(user, maxBytes, before);
        if (charge < 0) {
            return CompletableFuture.completedFuture(rejection.get());
        }
        long bytesBefore = before.footprint();
        return CompletableFuture.completedFuture(change)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> {
                    long growth = Math.max(0, image.get().footprint() - bytesBefore);
                    settle(user, maxBytes, Math.max(0, charge - growth));
                });
    }

    /** Returns the part of the bytes that falls into the reserve, or -1 if it exceeds the user's allowance. */
    private synchronized long tryCharge(Principal user, long bytes, ClusterImage now) {
        long percent = limitBytes.getAsLong() / 100;
        long free = percent * RESERVE_START_PERCENT - now.footprint() - inFlightBytes;
        if (free > 0) {
            charged.clear();
        }
        long charge = Math.max(0, bytes - Math.max(0, free));
        long total = charged.getOrDefault(user, 0L) + charge;
        if (total > percent * ALLOWANCE_PERCENT / Math.max(1, now.brokers().size())) {
            return -1;
        }
        charged.put(user, total);
        inFlightBytes += bytes;
        return charge;
    }

    private synchronized void settle(Principal user, long bytes, long refund) {
        inFlightBytes -= bytes;
        charged.computeIfPresent(user, (key, total) -> total > refund ? total - refund : null);
    }
}
