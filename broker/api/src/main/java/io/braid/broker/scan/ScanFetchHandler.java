package io.braid.broker.scan;

import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.DataSignal;
import io.braid.image.TopicImage;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.IntHashSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Handles ScanFetch. Thread-safe; each connection's event loop serves its requests in order. */
public final class ScanFetchHandler implements ApiHandler {
    /** Limits the batches of a response, apart from its first, because they are copied on the heap. */
    public static final int MAX_RESPONSE_BYTES = 4 << 20;

    private final ScanService service;
    private final PatternRoutes patterns = new PatternRoutes();
    private final Set<ScanConnection> connections = ConcurrentHashMap.newKeySet();

    /** Has an entry only for scanned topics with relocations, and is smaller than their metadata. */
    private final Map<Uuid, MovedSet> moved = new ConcurrentHashMap<>();

    public ScanFetchHandler(ScanService service) {
        this.service = service;
        service.metadata().onImage((before, after) -> {
            patterns.onImage(before, after);
            moved.keySet().removeIf(id -> after.topic(id).isEmpty());
            connections.forEach(connection -> connection.signal().add(DataSignal.WAKE_IMMEDIATELY));
        });
    }

    @Override
    public void handle(RequestContext context) {
        ConnectionState state = context.connection();
        if (!isValid((ScanFetchRequest) context.body())) {
            context.reply(failure(Errors.INVALID_REQUEST));
        } else if (state.closed()) {
            context.reply(failure(Errors.NETWORK_EXCEPTION));
        } else {
            state.get(ScanConnection.class).orElseGet(() -> open(state)).add(context);
        }
    }

    /** Makes the connection's waiting scan respond. Call on the connection's event loop. */
    public void endWait(ConnectionState state) {
        state.get(ScanConnection.class).ifPresent(ScanConnection::endWait);
    }

    /** Returns the number of scans that are waiting for data. */
    public int waiting() {
        return (int)
                connections.stream().filter(one -> one.signal().isAwaited()).count();
    }

    static ScanFetchResponse failure(Errors error) {
        return new ScanFetchResponse(error, 0, List.of());
    }

    private ScanConnection open(ConnectionState state) {
        ScanConnection connection = new ScanConnection(service, state, this::movedOf, patterns);
        state.put(connection);
        connections.add(connection);
        state.onClose(() -> {
            connections.remove(connection);
            connection.close();
        });
        return connection;
    }

    private MovedSet movedOf(TopicImage topic) {
        return topic.relocations().isEmpty()
                ? MovedSet.NONE
                : moved.compute(
                        topic.id(), (id, known) -> (known == null ? MovedSet.NONE : known).with(topic.relocations()));
    }

    private static boolean isValid(ScanFetchRequest request) {
        int count = 0;
        String pattern = "";
        for (ScanFetchRequest.Selection selection : request.selections()) {
            count += Math.max(1, selection.positions().size());
            pattern = pattern.isEmpty() ? selection.pattern() : pattern;
            boolean secondPattern =
                    !selection.pattern().isEmpty() && !selection.pattern().equals(pattern);
            if (count > ScanApis.MAX_POSITIONS || secondPattern) {
                return false;
            }
            IntHashSet shards = new IntHashSet(2 * selection.positions().size());
            for (ShardPosition position : selection.positions()) {
                if (position.offset() < ShardPosition.END || !shards.add(position.shard())) {
                    return false;
                }
            }
        }
        return true;
    }
}
