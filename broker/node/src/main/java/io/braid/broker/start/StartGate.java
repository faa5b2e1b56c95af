package io.braid.broker.start;

import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Holds the requests that arrive after a listener is bound but before the node can respond. A listener must be bound
 * before it is advertised. The network layer's in-flight limits bound the number of held requests. Thread-safe.
 */
public final class StartGate implements RequestHandler {
    private final Queue<RequestContext> held = new ConcurrentLinkedQueue<>();
    private volatile RequestHandler open;

    @Override
    public void handle(RequestContext request) {
        RequestHandler handler = open;
        if (handler != null) {
            handler.handle(request);
            return;
        }
        held.add(request);
        if (open != null) {
            release();
        }
    }

    public boolean isOpen() {
        return open != null;
    }

    /** Passes the held requests, and all later ones, to the handler. */
    public void open(RequestHandler handler) {
        open = handler;
        release();
    }

    private void release() {
        RequestContext request;
        while ((request = held.poll()) != null) {
            RequestContext one = request;
            one.connection().eventLoop().execute(() -> open.handle(one));
        }
    }
}
