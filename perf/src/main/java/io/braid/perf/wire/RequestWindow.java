package io.braid.perf.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.kafka.common.protocol.ApiMessage;

/** Keeps a limited number of requests of one API in flight on a connection. Owned by one thread; blocks. */
public final class RequestWindow {

    /** Receives the body of a response, which is valid until the next request, and the time since the send. */
    public interface Handler {
        void onResponse(ByteBuffer body, long tookNs) throws IOException;
    }

    private record Sent(Handler handler, long atNs) {}

    private final Connection connection;
    private final Api<?> api;
    private final int maxInFlight;
    private final Deque<Sent> inFlight = new ArrayDeque<>();

    public RequestWindow(Connection connection, Api<?> api, int maxInFlight) {
        this.connection = connection;
        this.api = api;
        this.maxInFlight = maxInFlight;
    }

    /** Sends a request. If that fills the window, also handles the oldest response. */
    public void send(ApiMessage request, Handler handler) throws IOException {
        connection.send(api, request);
        inFlight.add(new Sent(handler, System.nanoTime()));
        receiveUntil(maxInFlight - 1);
    }

    /** Handles all outstanding responses. */
    public void drain() throws IOException {
        receiveUntil(0);
    }

    private void receiveUntil(int left) throws IOException {
        while (inFlight.size() > left) {
            Sent oldest = inFlight.remove();
            ByteBuffer body = connection.receive(api);
            oldest.handler().onResponse(body, System.nanoTime() - oldest.atNs());
        }
    }
}
