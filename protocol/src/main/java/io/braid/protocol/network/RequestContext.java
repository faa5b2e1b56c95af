package io.braid.protocol.network;

import io.braid.protocol.DecodedRequest;
import io.braid.protocol.Principal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and the way to answer it. It owns the frame's buffer until it is answered.
 *
 * <p>Getters may be called on any thread. Exactly one of {@link #reply}, {@link #replyNothing} and {@link #close} must be
 * called once, on any thread; a second call is an error of the handler and throws.
 */
public final class RequestContext {
    private static final Logger LOG = LoggerFactory.getLogger(RequestContext.class);

    private final ConnectionState connection;
    private final short apiKey;
    private final short apiVersion;
    private final int correlationId;
    private final String clientId;
    private final ApiMessage body;
    private final long receivedNs;
    private final int sizeBytes;
    private final ReplySink sink;
    private final FrameLease frame;
    private final boolean forwarded;
    private volatile long answeredNs;
    private volatile Object outcome; // null until answered
    private volatile Consumer<ApiMessage> onAnswer; // null if nobody wants to know
    private volatile int muteMs;
    private volatile ResponseGuard guard; // null if the response is not accounted for
    private int heapBytes; // owned by the event loop

    static final Object NO_RESPONSE = new Object();
    private static final VarHandle OUTCOME;

    static {
        try {
            OUTCOME = MethodHandles.lookup().findVarHandle(RequestContext.class, "outcome", Object.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /**
     * A request that did not come from a socket of ours, for in-process callers and tests.
     *
     * @param sink gets the answer, on the thread that answers
     */
    public RequestContext(
            ConnectionState connection,
            short apiKey,
            short apiVersion,
            String clientId,
            ApiMessage body,
            ReplySink sink) {
        this(connection, apiKey, apiVersion, clientId, body, 0, sink);
    }

    /** @param sizeBytes what it counts for */
    public RequestContext(
            ConnectionState connection,
            short apiKey,
            short apiVersion,
            String clientId,
            ApiMessage body,
            int sizeBytes,
            ReplySink sink) {
        this(
                connection,
                apiKey,
                apiVersion,
                0,
                clientId,
                body,
                System.nanoTime(),
                sizeBytes,
                sink,
                FrameLease.NONE,
                false);
    }

    /**
     * A request that came within another one: for a client whose connection is elsewhere, or a part of what it asked.
     *
     * @param body valid until the request is answered
     * @param sizeBytes what it counts for
     */
    public static RequestContext within(
            RequestContext outer,
            ConnectionState client,
            short apiKey,
            short apiVersion,
            String clientId,
            ApiMessage body,
            int sizeBytes,
            ReplySink sink) {
        return new RequestContext(
                client,
                apiKey,
                apiVersion,
                outer.correlationId,
                clientId,
                body,
                outer.receivedNs,
                sizeBytes,
                sink,
                FrameLease.NONE,
                true);
    }

    RequestContext(
            ConnectionState connection,
            DecodedRequest request,
            long receivedNs,
            int sizeBytes,
            ReplySink sink,
            FrameLease frame) {
        this(
                connection,
                request.api().key(),
                request.version(),
                request.correlationId(),
                request.clientId(),
                request.body(),
                receivedNs,
                sizeBytes,
                sink,
                frame,
                false);
    }

    private RequestContext(
            ConnectionState connection,
            short apiKey,
            short apiVersion,
            int correlationId,
            String clientId,
            ApiMessage body,
            long receivedNs,
            int sizeBytes,
            ReplySink sink,
            FrameLease frame,
            boolean forwarded) {
        this.forwarded = forwarded;
        this.connection = connection;
        this.apiKey = apiKey;
        this.apiVersion = apiVersion;
        this.correlationId = correlationId;
        this.clientId = clientId;
        this.body = body;
        this.receivedNs = receivedNs;
        this.sizeBytes = sizeBytes;
        this.sink = sink;
        this.frame = frame;
    }

    /** Whether the request came {@link #within} another one. */
    public boolean isForwarded() {
        return forwarded;
    }

    public short apiKey() {
        return apiKey;
    }

    public short apiVersion() {
        return apiVersion;
    }

    public int correlationId() {
        return correlationId;
    }

    /** Empty when the client sent none. */
    public String clientId() {
        return clientId;
    }

    public String listener() {
        return connection.listener();
    }

    public Principal principal() {
        return connection.principal();
    }

    public InetSocketAddress remoteAddress() {
        return connection.remoteAddress();
    }

    /** {@link System#nanoTime} when the frame was complete. */
    public long receivedNs() {
        return receivedNs;
    }

    /** Size of the frame without its length field. */
    public int sizeBytes() {
        return sizeBytes;
    }

    public ConnectionState connection() {
        return connection;
    }

    /**
     * The request, of the class that the key and version say. Records in it are views of the frame's buffer: valid until
     * the request is answered, and writable in place.
     */
    public ApiMessage body() {
        return body;
    }

    /**
     * Has the action look at the answer just before it is given, on the thread that gives it; it gets null for a request
     * without one. For whoever hands the request on, before that.
     */
    public void beforeAnswer(Consumer<ApiMessage> action) {
        Consumer<ApiMessage> others = onAnswer;
        onAnswer = others == null ? action : others.andThen(action);
    }

    /**
     * Lets the connection's further requests wait from now on, where it is known here; this one may be answered at once. On the event loop
     * of the connection.
     */
    public void muteNow(int ms) {
        sink.mute(ms);
    }

    /** Lets the connection's further requests wait once this one's answer is sent. To be called before it is answered. */
    public void muteAfterAnswer(int ms) {
        muteMs = ms;
    }

    /** How long the connection's further requests have to wait. */
    public int muteMs() {
        return muteMs;
    }

    /** Passes the response through the guard before it is sent. Call it at most once, before the request reaches its handler. */
    public void guardResponse(ResponseGuard responseGuard) {
        guard = responseGuard;
    }

    public Optional<ResponseGuard> responseGuard() {
        return Optional.ofNullable(guard);
    }

    /**
     * Whether this request should be answered soon instead of waiting for an event, because its user's other requests need the memory. On the
     * event loop of the connection.
     */
    public boolean isMemoryScarce() {
        return sink.isMemoryScarce();
    }

    /** The estimated heap of the decoded request. */
    int heapBytes() {
        return heapBytes;
    }

    void heapBytes(int bytes) {
        heapBytes = bytes;
    }

    void releaseGuard() {
        if (guard != null) {
            guard.release();
        }
    }

    private void aboutToAnswer(ApiMessage response) {
        Consumer<ApiMessage> action = onAnswer;
        if (action != null) {
            action.accept(response);
        }
    }

    /**
     * Answers. Releases the frame and takes over the response, with any FetchedRecords in it; responses leave in the
     * order of the requests. When the connection is gone the response is dropped.
     */
    public void reply(ApiMessage response) {
        Objects.requireNonNull(response, "response");
        ApiMessage admitted = guard == null ? response : guard.admit(response).orElse(null);
        if (admitted == null) {
            close("no memory for the response, and no error field to report it");
            return;
        }
        aboutToAnswer(admitted);
        answer(admitted);
        sink.reply(this, admitted);
    }

    /** Finishes a request that gets no answer (Produce with acks=0). */
    public void replyNothing() {
        aboutToAnswer(null);
        answer(NO_RESPONSE);
        sink.replyNothing(this);
    }

    /** Ends the connection with one log line; nothing more is sent on it. */
    public void close(String reason) {
        answer(new Ending(reason));
        sink.close(this, reason);
    }

    /**
     * Wraps a step of this request that runs later or on another thread. If the step throws an exception or overflows the stack,
     * the request fails as by {@link #fail}, and the thread continues. The step must not leave shared state half-changed.
     */
    public Runnable confined(Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (RuntimeException | StackOverflowError e) {
                fail(e);
            }
        };
    }

    /** Logs a fault in the handling of this request, and closes the connection unless the request already has a response. */
    public void fail(Throwable fault) {
        LOG.error("event=request_failed api={} version={} {}", apiKey, apiVersion, connection, fault);
        if (!answered()) {
            close("handler failed: " + fault);
        }
    }

    private void answer(Object result) {
        answeredNs = System.nanoTime();
        if (!OUTCOME.compareAndSet(this, null, result)) {
            throw new IllegalStateException("request of key " + apiKey + " was answered twice on " + connection);
        }
        frame.release();
        if (!(sink instanceof ServerConnection)) { // a connection holds the response until it is encoded
            releaseGuard();
        }
    }

    /** The outcome of a request whose connection is to end instead of an answer. */
    record Ending(String reason) {}

    boolean answered() {
        return outcome != null;
    }

    /** The response, {@link #NO_RESPONSE}, or an {@link Ending}; null while there is none. */
    Object outcome() {
        return outcome;
    }

    long answeredNs() {
        return answeredNs;
    }

    @Override
    public String toString() {
        return "request key=" + apiKey + " version=" + apiVersion + " correlation=" + correlationId + " " + connection;
    }
}
