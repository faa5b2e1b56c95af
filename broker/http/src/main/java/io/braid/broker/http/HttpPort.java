package io.braid.broker.http;

import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.TlsTurns;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Function;

/**
 * The settings that the connections of one listener share.
 *
 * @param forStreams whether this is {@code stream.listener}, which supports HTTP/2 and streaming bodies
 * @param handshakes the queue in which TLS handshakes wait
 * @param timeout the time allowed for the headers of the next request to arrive, and again for its body, or for each part of a streaming body
 */
record HttpPort(
        boolean forStreams,
        HttpService service,
        ListenerSecurity security,
        TlsTurns handshakes,
        Duration timeout,
        DateHeader date) {
    /** Limits the unprocessed input that a connection buffers while its request is in flight. */
    private static final int MAX_READ_BYTES = 16 << 10;

    String name() {
        return forStreams ? "stream" : "admin";
    }

    /**
     * Starts to accept connections, and returns the listening channel.
     *
     * @param connections returns the connections of an event loop
     * @throws IOException if the address cannot be bound; the message names the address and the configuration key
     */
    Channel bind(
            NodeRuntime runtime,
            InetSocketAddress address,
            EventLoopGroup acceptor,
            EventLoopGroup loops,
            Function<EventExecutor, OpenConnections> connections)
            throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(acceptor, loops)
                .channelFactory(runtime.serverSockets())
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 2048, MAX_READ_BYTES))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        HttpConnection.serve(channel, HttpPort.this, connections.apply(channel.eventLoop()));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String host = address.getHostString() + ":" + address.getPort();
            String reason =
                    address.isUnresolved() ? "unknown host" : bound.cause().getMessage();
            throw new IOException("cannot listen on " + host + " (" + name() + ".listener): " + reason, bound.cause());
        }
        return bound.channel();
    }
}
