package io.braid.broker.http;

import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.DescriptorBudget.Priority;
import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of connections and the memory of unsent public responses, which need no authentication. At a limit,
 * it closes old connections instead of rejecting new ones, so that idle clients cannot lock out probes, scrapers or
 * users. An HTTP/2 stream counts as a connection, and protects its socket while it is protected itself. Owned by one event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure to close is harmless
final class OpenConnections {
    /** The number of unsent responses allowed at any size, so that a few large scrapes do not evict one another. */
    private static final int MIN_UNSENT = 4;

    /** Connections may use one in this many of the file descriptors before idle ones are evicted. */
    private static final int DESCRIPTOR_SHARE = 8;

    /** The number of idle connections allowed at any descriptor limit, for probes, scrapers and a browser. */
    private static final int MIN_EVICTABLE = 16;

    /** The estimated heap of a connection that has received nothing. */
    private static final int CONNECTION_BYTES = 3 << 10;

    /** The estimated heap of an HTTP/2 stream, apart from its headers. */
    private static final int STREAM_BYTES = 1 << 10;

    private final int maxConnections;
    private final int descriptorShare;
    private final long maxIdleBytes;
    private final AtomicInteger sockets = new AtomicInteger();
    private final Map<Channel, Usage> open = new HashMap<>();
    /** Connections without an admitted request or stream, least recently used first. */
    private final Map<InetAddress, Set<Channel>> evictable = new HashMap<>();
    /** Sizes of unsent public responses, oldest first. */
    private final Map<Channel, Integer> unsent = new LinkedHashMap<>();

    private long unsentBytes;
    private long idleBytes;
    private int idleCount;
    private volatile DescriptorBudget descriptors = new DescriptorBudget();

    private static final class Usage {
        final InetAddress address;
        int bytes;
        /** The number of admitted requests. */
        int requests;

        Usage(InetAddress address) {
            this.address = address;
        }
    }

    private OpenConnections(int maxConnections, int descriptorShare, long maxIdleBytes) {
        this.maxConnections = maxConnections;
        this.descriptorShare = descriptorShare;
        this.maxIdleBytes = maxIdleBytes;
    }

    static OpenConnections ofAdmin() {
        return new OpenConnections(HttpLimits.MAX_CONNECTIONS, DESCRIPTOR_SHARE, Long.MAX_VALUE);
    }

    /** Limits only the memory of evictable connections, because an admitted request pays for its connection. */
    static OpenConnections ofStreams(long maxIdleBytes, DescriptorBudget descriptors) {
        OpenConnections connections = new OpenConnections(Integer.MAX_VALUE, 1, maxIdleBytes);
        connections.useDescriptors(descriptors);
        return connections;
    }

    /** Adds a connection, and evicts another at a limit. */
    void add(Channel channel) {
        Usage usage = new Usage(((InetSocketAddress) channel.remoteAddress()).getAddress());
        boolean socket = channel instanceof SocketChannel;
        usage.bytes = socket ? CONNECTION_BYTES : STREAM_BYTES;
        open.put(channel, usage);
        sockets.addAndGet(socket ? 1 : 0);
        list(channel, usage);
        channel.closeFuture().addListener(closed -> remove(channel));
        if (socket && (open.size() > maxConnections || isShortOfDescriptors())) {
            evictOldest();
        }
        trim();
    }

    /** Returns the number of TCP connections. Callable from any thread. */
    int sockets() {
        return sockets.get();
    }

    /** Adds memory that a connection keeps until it closes. */
    void grow(Channel channel, int bytes) {
        Usage usage = open.get(channel);
        if (usage != null) {
            usage.bytes += bytes;
            idleBytes += usage.requests == 0 ? bytes : 0;
            trim();
        }
    }

    /** Returns the estimated heap of a connection. The first admitted HTTP/2 stream also pays for its socket. */
    int bytesOf(Channel channel) {
        Usage usage = open.get(channel);
        return usage == null || usage.requests > 0 ? 0 : usage.bytes + bytesOf(channel.parent());
    }

    private void trim() {
        while (idleBytes > maxIdleBytes) {
            evictOldest();
        }
    }

    /** Evicts the oldest connection of the address with the most evictable ones. */
    private void evictOldest() {
        evict(Collections.max(evictable.values(), Comparator.comparingInt(Set::size))
                .iterator()
                .next());
    }

    /** Keeps idle HTTP connections from taking the descriptors of clients and other nodes. */
    private boolean isShortOfDescriptors() {
        return (sockets() > descriptors.limit() / descriptorShare || !descriptors.hasRoom(Priority.CLIENT))
                && idleCount > MIN_EVICTABLE;
    }

    void useDescriptors(DescriptorBudget budget) {
        descriptors = budget;
    }

    /** Exempts a connection from eviction until {@link #onIdle}. */
    void protect(Channel channel) {
        Usage usage = open.get(channel);
        if (usage != null && usage.requests++ == 0) {
            unlist(channel, usage);
            protect(channel.parent());
        }
    }

    private void list(Channel channel, Usage usage) {
        evictable.computeIfAbsent(usage.address, key -> new LinkedHashSet<>()).add(channel);
        idleBytes += usage.bytes;
        idleCount++;
    }

    private void unlist(Channel channel, Usage usage) {
        Set<Channel> channels = evictable.get(usage.address);
        channels.remove(channel);
        if (channels.isEmpty()) {
            evictable.remove(usage.address);
        }
        idleBytes -= usage.bytes;
        idleCount--;
    }

    /** Tracks an unsent public response. Over the limit, closes the connections with the oldest unsent responses. */
    void onPublicResponse(Channel channel, int bytes) {
        if (!open.containsKey(channel)) {
            return;
        }
        while (unsent.size() >= MIN_UNSENT && unsentBytes + bytes > HttpLimits.MAX_PUBLIC_RESPONSE_BYTES) {
            evict(unsent.keySet().iterator().next());
        }
        unsent.put(channel, bytes);
        unsentBytes += bytes;
    }

    /** Records that a connection has no request in flight. */
    void onIdle(Channel channel) {
        Usage usage = open.get(channel);
        if (usage != null) {
            forget(channel, usage);
            list(channel, usage);
        }
    }

    /** Closes all connections. GOAWAY tells an HTTP/2 client which requests it can safely repeat. */
    void closeAll() {
        List.copyOf(open.keySet()).stream()
                .filter(channel -> channel.pipeline().get(Http2FrameCodec.class) != null)
                .forEach(channel -> channel.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR)));
        List.copyOf(open.keySet()).forEach(this::evict);
    }

    /** Closes a connection, bypassing the TLS handler, which would keep unsent bytes until it sends its close alert. */
    private void evict(Channel channel) {
        remove(channel);
        var first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    private void remove(Channel channel) {
        Usage usage = open.remove(channel);
        if (usage != null) {
            forget(channel, usage);
            sockets.addAndGet(channel instanceof SocketChannel ? -1 : 0);
        }
    }

    private void forget(Channel channel, Usage usage) {
        Usage socket = open.get(channel.parent());
        if (usage.requests == 0) {
            unlist(channel, usage);
        } else if (socket != null && --socket.requests == 0) {
            list(channel.parent(), socket);
        }
        usage.requests = 0;
        Integer bytes = unsent.remove(channel);
        unsentBytes -= bytes == null ? 0 : bytes;
    }
}
