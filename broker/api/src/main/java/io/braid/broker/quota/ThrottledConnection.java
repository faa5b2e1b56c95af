package io.braid.broker.quota;

import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Queues a connection's requests in order and keeps the connection muted until its quota delays are over. It mutes in
 * short steps, so that a raised quota applies immediately. Owned by the connection's event loop.
 */
final class ThrottledConnection {
    static final int CHECK_INTERVAL_MS = 200;

    /** Estimated size of a decoded request apart from its frame. */
    private static final int REQUEST_OVERHEAD_BYTES = 1024;

    private record Held(RequestUsage usage, Principal user, long bytes, long sinceNs) {}

    private final ConnectionState connection;
    private final HeldBytes budget;
    private final LongSupplier clockNs;
    private final Consumer<RequestUsage> server;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private List<Delay> pause = List.of();
    private RequestContext latest; // gives access to the socket; null while nothing is delayed
    private boolean scheduled;

    /** @param server serves a request whose delay is over */
    ThrottledConnection(
            ConnectionState connection, HeldBytes budget, LongSupplier clockNs, Consumer<RequestUsage> server) {
        this.connection = connection;
        this.budget = budget;
        this.clockNs = clockNs;
        this.server = server;
    }

    boolean holdsRequests() {
        return !held.isEmpty();
    }

    /** Serves a request after the earlier ones, when its quotas admit it. */
    void hold(RequestUsage usage) {
        RequestContext request = usage.request();
        Principal user = request.principal();
        long bytes = (long) request.sizeBytes() + REQUEST_OVERHEAD_BYTES;
        if (!budget.tryAdd(user, bytes)) {
            String reason = "quota exceeded, and the requests that wait for quotas would exceed " + budget.limit(user)
                    + " bytes; send less or raise the quota";
            dropAll(reason);
            usage.drop(reason);
            return;
        }
        held.add(new Held(usage, user, bytes, clockNs.getAsLong()));
        latest = request;
        mute();
    }

    /** Reads no further request until the delays that a served request caused are over. */
    void pause(RequestContext request, List<Delay> delays) {
        pause = delays;
        latest = request;
        mute();
    }

    private void check() {
        scheduled = false;
        while (!held.isEmpty()) {
            Held first = held.peek();
            long nowNs = clockNs.getAsLong();
            if (connection.closed()) {
                dropAll("the client disconnected while its request waited for a quota");
            } else if (first.usage().admissionMs() == 0) {
                budget.remove(first.user(), first.bytes());
                RequestUsage usage = held.remove().usage();
                usage.request().confined(() -> server.accept(usage)).run();
            } else if (TimeUnit.NANOSECONDS.toMillis(nowNs - first.sinceNs())
                    > first.usage().timeoutMs()) {
                dropAll("quota exceeded: a request waited for more than "
                        + first.usage().timeoutMs() + " ms; send less or raise the quota");
            } else {
                break;
            }
        }
        mute();
    }

    /** Drops all requests, because serving a later one would break their order. */
    private void dropAll(String reason) {
        for (Held one = held.poll(); one != null; one = held.poll()) {
            budget.remove(one.user(), one.bytes());
            one.usage().drop(reason);
        }
    }

    private void mute() {
        long waitMs = Delay.remainingMs(pause, clockNs.getAsLong());
        long checkMs = waitMs;
        if (!held.isEmpty()) {
            checkMs = Math.max(1, held.peek().usage().admissionMs());
            waitMs = Math.max(waitMs, checkMs);
        }
        if (waitMs == 0 || (connection.closed() && held.isEmpty())) {
            latest = null;
            return;
        }
        if (!connection.closed()) {
            latest.muteNow((int) Math.min(waitMs, 2 * CHECK_INTERVAL_MS));
        }
        if (!scheduled) {
            scheduled = true;
            var unused = connection
                    .eventLoop()
                    .schedule(this::check, Math.min(checkMs, CHECK_INTERVAL_MS), TimeUnit.MILLISECONDS);
        }
    }
}
