package io.braid.broker.http;

import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.DescriptorBudget.Priority;
import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the number of connections and the memory of unsent public responses, which need no authentication. At a limit,
 * it closes old connections instead of rejecting new ones, so that idle clients cannot lock out probes, scrapers or
 * users. Owned by the listener's only event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure to close is harmless
final class OpenConnections {
    /** The number of unsent responses allowed at any size, so that a few large scrapes do not evict one another. */
    private static final int MIN_UNSENT = 4;

    /** Connections may use one in this many of the file descriptors before idle ones are evicted. */
    private static final int DESCRIPTOR_SHARE = 8;

    /** The number of idle connections allowed at any descriptor limit, for probes, scrapers and a browser. */
    private static final int MIN_EVICTABLE = 16;

    private final Map<Channel, InetAddress> open = new HashMap<>();
    /** Connections without an admitted request or stream, least recently used first. */
    private final Map<InetAddress, Set<Channel>> evictable = new HashMap<>();
    /** Sizes of unsent public responses, oldest first. */
    private final Map<Channel, Integer> unsent = new LinkedHashMap<>();

    private long unsentBytes;
    private volatile DescriptorBudget descriptors = new DescriptorBudget();

    /** Adds a connection. At the limit, evicts the oldest connection of the address with the most evictable ones. */
    void add(SocketChannel channel) {
        open.put(channel, channel.remoteAddress().getAddress());
        onIdle(channel);
        channel.closeFuture().addListener(closed -> remove(channel));
        if (open.size() > HttpLimits.MAX_CONNECTIONS || isShortOfDescriptors()) {
            evict(Collections.max(evictable.values(), Comparator.comparingInt(Set::size))
                    .iterator()
                    .next());
        }
    }

    /** Keeps idle HTTP connections from taking the descriptors of clients and other nodes. */
    private boolean isShortOfDescriptors() {
        return (open.size() > descriptors.limit() / DESCRIPTOR_SHARE || !descriptors.hasRoom(Priority.CLIENT))
                && evictable.values().stream().mapToInt(Set::size).sum() > MIN_EVICTABLE;
    }

    void useDescriptors(DescriptorBudget budget) {
        descriptors = budget;
    }

    /** Exempts a connection from eviction until {@link #onIdle}. */
    void protect(Channel channel) {
        evictable.computeIfPresent(open.get(channel), (address, channels) -> {
            channels.remove(channel);
            return channels.isEmpty() ? null : channels;
        });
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
        forget(channel);
        InetAddress address = open.get(channel);
        if (address != null) {
            evictable.computeIfAbsent(address, key -> new LinkedHashSet<>()).add(channel);
        }
    }

    void closeAll() {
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
        forget(channel);
        open.remove(channel);
    }

    private void forget(Channel channel) {
        protect(channel);
        Integer bytes = unsent.remove(channel);
        unsentBytes -= bytes == null ? 0 : bytes;
    }
}
