package io.braid.protocol.network;

import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of one connection that is visible to handlers. Thread-safe. */
public final class ConnectionState {
    private static final Logger log = LoggerFactory.getLogger(ConnectionState.class);

    private final NodeRuntime runtime;
    private final long id;
    private final String listener;
    private final InetSocketAddress remoteAddress;
    private volatile Principal principal;
    private final EventExecutor eventLoop;
    private final Object lock = new Object();
    private volatile Object[] attributes = {}; // copied on write; too few to justify the memory of a map
    private volatile boolean closed;
    private volatile boolean loggedIn = true;
    private volatile boolean bareLogin;
    private volatile long sessionEndNs; // 0 if the session never expires
    private volatile Runnable ending = () -> {};
    private List<Runnable> onClose = List.of(); // guarded by lock
    private boolean closeDeferred; // guarded by lock
    private boolean closePending; // guarded by lock

    /**
     * Creates the state of a connection that the caller manages instead of a server.
     *
     * @param id unique in this process
     */
    public ConnectionState(
            NodeRuntime runtime, long id, String listener, InetSocketAddress remoteAddress, Principal principal) {
        this(runtime, id, listener, remoteAddress, principal, ImmediateEventExecutor.INSTANCE);
    }

    /**
     * Creates the state of a connection that is owned by an event loop.
     *
     * @param eventLoop the thread that owns the connection
     */
    public ConnectionState(
            long id, String listener, InetSocketAddress remoteAddress, Principal principal, EventExecutor eventLoop) {
        this(NodeRuntime.of(eventLoop), id, listener, remoteAddress, principal, eventLoop);
    }

    private ConnectionState(
            NodeRuntime runtime,
            long id,
            String listener,
            InetSocketAddress remoteAddress,
            Principal principal,
            EventExecutor eventLoop) {
        this.runtime = runtime;
        this.id = id;
        this.eventLoop = Objects.requireNonNull(eventLoop, "eventLoop");
        this.listener = Objects.requireNonNull(listener, "listener");
        this.remoteAddress = Objects.requireNonNull(remoteAddress, "remoteAddress");
        this.principal = Objects.requireNonNull(principal, "principal");
    }

    /** Returns an id that is unique in this process. */
    public long id() {
        return id;
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    public String listener() {
        return listener;
    }

    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    public Principal principal() {
        return principal;
    }

    /**
     * Restricts the connection to authentication requests until {@link #logIn}. The owner must call this before the
     * first request.
     */
    public void awaitLogin() {
        loggedIn = false;
    }

    /**
     * Treats the following frames as raw SASL tokens until {@link #logIn}, as sent by clients before Kafka 1.0 and some
     * newer ones. A handler must call this before it responds to the handshake request.
     */
    public void awaitBareLogin() {
        bareLogin = true;
    }

    boolean awaitsBareLogin() {
        return bareLogin && !loggedIn;
    }

    /** Returns whether the connection accepts requests of all types. */
    public boolean loggedIn() {
        return loggedIn;
    }

    /** Sets the principal from the client's certificate. The owner must call this before the first request. */
    public void identify(Principal shown) {
        principal = shown;
    }

    /**
     * Records a successful authentication or re-authentication.
     *
     * @param endNs the {@link NodeRuntime#nowNs} at which the session expires, or 0 if it never does
     */
    public void logIn(Principal shown, long endNs) {
        principal = shown;
        sessionEndNs = endNs;
        loggedIn = true;
    }

    /** Returns whether the session has expired without re-authentication. */
    boolean sessionEnded(long nowNs) {
        long endNs = sessionEndNs;
        return endNs != 0 && nowNs - endNs > 0;
    }

    /**
     * Closes the connection after all pending responses have been sent. May be called on any thread, but must be called
     * before the last response is completed.
     */
    public void closeAfterResponses() {
        ending.run();
    }

    void onCloseAfterResponses(Runnable action) {
        ending = action;
    }

    /** Returns the thread that handles the connection's requests and owns the handlers' per-connection state. */
    public EventExecutor eventLoop() {
        return eventLoop;
    }

    /** Returns the stored value of the given class, such as the client information from ApiVersions. */
    public <T> Optional<T> get(Class<T> type) {
        for (Object value : attributes) {
            if (value.getClass() == type) {
                return Optional.of(type.cast(value));
            }
        }
        return Optional.empty();
    }

    /** Stores a value for later requests, replacing any value of the same class. */
    public void put(Object value) {
        synchronized (lock) {
            Class<?> type = value.getClass();
            int index = 0;
            while (index < attributes.length && attributes[index].getClass() != type) {
                index++;
            }
            Object[] updated = Arrays.copyOf(attributes, Math.max(attributes.length, index + 1));
            updated[index] = value;
            attributes = updated;
        }
    }

    public boolean closed() {
        return closed;
    }

    /**
     * Runs the action once on the event loop when the connection closes, or immediately on this thread if it is already
     * closed.
     */
    public void onClose(Runnable action) {
        synchronized (lock) {
            if (!closed) {
                onClose = onClose.isEmpty() ? new ArrayList<>(2) : onClose;
                onClose.add(action);
                return;
            }
        }
        action.run();
    }

    /** Hides a close from handlers until {@link #allowClose}, because earlier requests have yet to reach them. */
    public void deferClose() {
        synchronized (lock) {
            closeDeferred = true;
        }
    }

    /** Completes any deferred close. Must be called on the event loop. */
    public void allowClose() {
        synchronized (lock) {
            closeDeferred = false;
            if (!closePending) {
                return;
            }
        }
        markClosed();
    }

    /** Marks the connection as closed and runs the close actions. Called by the owner; further calls have no effect. */
    public void markClosed() {
        List<Runnable> actions;
        synchronized (lock) {
            if (closeDeferred) {
                closePending = true;
                return;
            }
            closed = true;
            actions = onClose;
            onClose = List.of();
        }
        for (Runnable action : actions) {
            try {
                action.run();
            } catch (RuntimeException e) { // one failing action must not prevent the others from running
                log.error("connection close listener failed {}", this, e);
            }
        }
    }

    @Override
    public String toString() {
        return "connection=" + id + " listener=" + listener + " remote=" + remoteAddress;
    }
}
