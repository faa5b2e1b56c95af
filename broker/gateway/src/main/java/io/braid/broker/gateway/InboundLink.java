package io.braid.broker.gateway;

import io.braid.broker.peer.ClientLink;
import io.braid.broker.peer.ClientNotice;
import io.braid.broker.peer.ClientRequest;
import io.braid.broker.peer.ClientResponse;
import io.braid.broker.peer.RemoteClient;
import io.braid.protocol.network.ConnectionState;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One incoming connection from a gateway, with the state of its clients and the order of their requests. Owned by its
 * event loop, except for {@link #id}.
 *
 * <p>Messages are served in arrival order. A message waits until this broker's metadata shows that this broker is its
 * target, and until any earlier connection from the same gateway thread has been drained.
 */
final class InboundLink {

    /** Runs an action, on any thread, once this broker's image reaches a version or a short timeout expires. */
    interface Wait {
        void until(long metadataVersion, Runnable action);
    }

    private record Message(BooleanSupplier ready, long metadataVersion, Runnable action) {}

    private static final class Client {
        final ConnectionState state;
        long rejectionId; // 0 while requests are accepted

        Client(ConnectionState state) {
            this.state = state;
        }
    }

    private final EventExecutor loop;
    private final Wait wait;
    private final AtomicLong ids;
    private final Map<Long, Client> clients = new HashMap<>();
    private final ArrayDeque<Message> waiting = new ArrayDeque<>();
    private boolean waits;
    private boolean replaced;
    private volatile Optional<ClientLink> id = Optional.empty();

    /** @param ids numbers the clients and the rejections of all of this broker's links */
    InboundLink(EventExecutor loop, AtomicLong ids, Wait wait) {
        this.ids = ids;
        this.loop = loop;
        this.wait = wait;
    }

    /** Returns the gateway's id for this connection. Callable from any thread. */
    Optional<ClientLink> id() {
        return id;
    }

    void setId(ClientLink link) {
        id = Optional.of(link);
    }

    /** Runs an action after all earlier ones. If {@code ready} is false, first waits for the given image version. */
    void inOrder(BooleanSupplier ready, long metadataVersion, Runnable action) {
        waiting.add(new Message(ready, metadataVersion, action));
        if (!waits) {
            drain();
        }
    }

    private void drain() {
        waits = false;
        while (!waits && !waiting.isEmpty()) {
            Message next = waiting.peek();
            if (next.ready().getAsBoolean()) {
                waiting.remove().action().run();
            } else {
                waits = true;
                wait.until(
                        next.metadataVersion(),
                        () -> loop.execute(() -> {
                            waiting.remove().action().run(); // if it is still not ready, the gateway gets an error
                            drain();
                        }));
            }
        }
    }

    /** Delays all messages until an earlier connection has processed the messages that it has already read. */
    void follow(InboundLink earlier) {
        waits = true;
        earlier.loop.execute(() -> {
            earlier.replaced = true;
            loop.execute(this::drain);
        });
    }

    /** Marks this connection as superseded by a newer one. */
    void replace() {
        replaced = true;
    }

    /** Returns whether this connection no longer serves requests. */
    boolean isReplaced() {
        return replaced;
    }

    /** Returns whether a request must be rejected unprocessed because an earlier one was. */
    boolean mustReject(ClientRequest request) {
        Client client = clients.get(request.client().connection());
        return replaced || (client != null && client.rejectionId > 0);
    }

    /** Rejects a request, and all later ones of its client until the gateway acknowledges the rejection. */
    ClientResponse reject(ClientRequest request) {
        long rejection = ids.incrementAndGet();
        client(request.client()).rejectionId = rejection;
        return ClientResponse.busy(rejection);
    }

    /** Returns a client's state, which lives as long as the client's connection to the gateway. */
    ConnectionState state(RemoteClient client) {
        ConnectionState state = client(client).state;
        if (!state.principal().equals(client.principal())) { // the client has reauthenticated
            state.identify(client.principal());
        }
        return state;
    }

    private Client client(RemoteClient client) {
        return clients.computeIfAbsent(
                client.connection(),
                number -> new Client(new ConnectionState(
                        -ids.incrementAndGet(), // direct connections use positive ids
                        client.listener(),
                        client.address(),
                        client.principal(),
                        loop)));
    }

    void onNotice(ClientNotice notice, Consumer<ConnectionState> endFetchWait) {
        Client client = clients.get(notice.connection());
        if (client == null) {
            return;
        }
        switch (notice.type()) {
            case DISCONNECTED -> clients.remove(notice.connection()).state.markClosed();
            case COMPLETE_FETCH -> endFetchWait.accept(client.state);
            case RESUME -> {
                if (client.rejectionId == notice.rejection()) {
                    client.rejectionId = 0;
                }
            }
        }
    }

    void close() {
        replaced = true;
        clients.values().forEach(client -> client.state.markClosed());
        clients.clear();
    }
}
