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
 * One connection from a gateway, the clients whose requests come by it, and their order. Owned by its event loop, except for {@link #id}.
 *
 * <p>Messages are served in the order in which they came. They wait while this broker has yet to hear that it serves what they ask for, and until what
 * came by an earlier connection of the same thread is served.
 */
final class ClientsLink {
    private static final AtomicLong IDS = new AtomicLong();
    private static final AtomicLong REFUSALS = new AtomicLong();

    /** Runs an action, on any thread, when this broker has the metadata of a version, or after a moment. */
    interface Wait {
        void until(long metadataVersion, Runnable action);
    }

    private record Message(BooleanSupplier ready, long metadataVersion, Runnable action) {}

    private static final class Client {
        final ConnectionState state;
        long refusal; // 0 when requests are taken

        Client(ConnectionState state) {
            this.state = state;
        }
    }

    private final EventExecutor loop;
    private final Wait wait;
    private final Map<Long, Client> clients = new HashMap<>();
    private final ArrayDeque<Message> waiting = new ArrayDeque<>();
    private boolean waits;
    private boolean replaced;
    private volatile Optional<ClientLink> id = Optional.empty();

    ClientsLink(EventExecutor loop, Wait wait) {
        this.loop = loop;
        this.wait = wait;
    }

    /** What the gateway calls it; any thread. */
    Optional<ClientLink> id() {
        return id;
    }

    void introduce(ClientLink link) {
        id = Optional.of(link);
    }

    // ---- order

    /** Runs an action when all that came before has run. If it is not ready it waits for metadata of a version first. */
    void inOrder(BooleanSupplier ready, long metadataVersion, Runnable action) {
        waiting.add(new Message(ready, metadataVersion, action));
        if (!waits) {
            goOn();
        }
    }

    private void goOn() {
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
                            waiting.remove().action().run(); // if it still is not ready, the gateway hears so
                            goOn();
                        }));
            }
        }
    }

    /** Serves nothing before an earlier connection is done with what it has read. */
    void follow(ClientsLink earlier) {
        waits = true;
        earlier.loop.execute(() -> {
            earlier.replaced = true;
            loop.execute(this::goOn);
        });
    }

    /** A newer connection has taken its place. */
    void replace() {
        replaced = true;
    }

    /** Whether nothing is served any more. */
    boolean isReplaced() {
        return replaced;
    }

    // ---- clients

    /** Whether a request is not even to be looked at, because one before it was not. */
    boolean refuses(ClientRequest request) {
        Client client = clients.get(request.client().connection());
        return replaced || (client != null && client.refusal > 0);
    }

    /** All that comes behind a refused request is refused too, until the gateway knows. */
    ClientResponse refuse(ClientRequest request) {
        long refusal = REFUSALS.incrementAndGet();
        client(request.client()).refusal = refusal;
        return ClientResponse.busy(refusal);
    }

    /** The state of a client, which lasts as long as its own connection. */
    ConnectionState state(RemoteClient client) {
        ConnectionState state = client(client).state;
        if (!state.principal().equals(client.principal())) { // it has logged in again
            state.identify(client.principal());
        }
        return state;
    }

    private Client client(RemoteClient client) {
        return clients.computeIfAbsent(
                client.connection(),
                number -> new Client(new ConnectionState(
                        IDS.decrementAndGet(), // connections to this broker count upwards
                        client.listener(),
                        client.address(),
                        client.principal(),
                        loop)));
    }

    void tell(ClientNotice notice, Consumer<ConnectionState> endFetchWait) {
        switch (notice.news()) {
            case GONE -> {
                Client gone = clients.remove(notice.connection());
                if (gone != null) {
                    gone.state.markClosed();
                }
            }
            case WAITS_NO_LONGER -> {
                Client client = clients.get(notice.connection());
                if (client != null) {
                    endFetchWait.accept(client.state);
                }
            }
            case GOES_ON -> {
                Client client = clients.get(notice.connection());
                if (client != null && client.refusal == notice.refusal()) {
                    client.refusal = 0;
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
