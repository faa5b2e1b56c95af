package io.braid.broker.admin;

import io.braid.broker.descriptor.ApiDescriptor.Listing;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.handler.ResponseMemory;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Limits how many responses of some APIs are built concurrently, because they are
 * collected from many shards and their memory can be charged only once they are complete. Further requests wait in
 * arrival order; the request limits bound the queue. Requests must have passed {@link ResponseLimits}. Thread-safe.
 */
public final class ListingQueue implements RequestHandler {
    static final int MAX_RUNNING = 2;

    private final RequestHandler next;
    private final Listing listing;

    private final ConcurrencyLimiter limiter = new ConcurrencyLimiter(MAX_RUNNING);

    private ListingQueue(RequestHandler next, Listing listing) {
        this.listing = listing;
        this.next = next;
    }

    /** Returns a handler that has a separate queue for each kind of listing. */
    public static RequestHandler before(RequestHandler next) {
        RequestHandler chain = next;
        for (Listing listing : EnumSet.complementOf(EnumSet.of(Listing.UNQUEUED))) {
            chain = new ListingQueue(chain, listing);
        }
        return chain;
    }

    @Override
    public void handle(RequestContext request) {
        if (ApiDescriptors.of(request.apiKey()).listing() != listing) {
            next.handle(request);
            return;
        }
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        CompletableFuture<Void> built = new CompletableFuture<>();
        var unused = limiter.submit(() -> {
            admitted.complete(null);
            return built;
        });
        Runnable start = () -> {
            ResponseMemory.of(request).whenBuilt(() -> built.complete(null));
            next.handle(request);
        };
        if (admitted.isDone()) {
            start.run();
        } else {
            unused = admitted.thenRun(() -> resume(request, start));
        }
    }

    private static void resume(RequestContext request, Runnable start) {
        try {
            request.connection().eventLoop().execute(request.confined(start));
        } catch (RejectedExecutionException e) {
            request.close("the node is stopping");
        }
    }
}
