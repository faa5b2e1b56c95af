package io.braid.broker.admin;

import io.braid.broker.descriptor.ApiDescriptor.Listing;
import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.handler.ResponseMemory;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.ArrayDeque;
import java.util.EnumSet;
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

    // Guarded by this.
    private final ArrayDeque<RequestContext> waiting = new ArrayDeque<>();
    private int running;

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
        } else if (startsOrWaits(request)) {
            start(request);
        }
    }

    private synchronized boolean startsOrWaits(RequestContext request) {
        if (running == MAX_RUNNING) {
            waiting.add(request);
            return false;
        }
        running++;
        return true;
    }

    private void start(RequestContext request) {
        ResponseMemory.of(request).whenBuilt(this::startNext);
        next.handle(request);
    }

    private void startNext() {
        RequestContext request;
        synchronized (this) {
            request = waiting.poll();
            if (request == null) {
                running--;
                return;
            }
        }
        try {
            request.connection().eventLoop().execute(request.confined(() -> start(request)));
        } catch (RejectedExecutionException e) {
            request.close("the node is stopping");
        }
    }
}
