package io.braid.protocol.network;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;

/**
 * The operating system's settings for a listener and its connections. The operating system may impose lower limits.
 *
 * @param backlog the number of connections that can wait to be accepted
 * @param sendBufferBytes SO_SNDBUF; zero or less leaves the size to the operating system
 * @param receiveBufferBytes SO_RCVBUF; zero or less leaves the size to the operating system
 */
public record SocketOptions(int backlog, int sendBufferBytes, int receiveBufferBytes) {
    /** The default options, whose backlog lets thousands of clients connect while an event loop is busy. */
    public static final SocketOptions DEFAULT = new SocketOptions(4096, -1, -1);

    ServerBootstrap applyTo(ServerBootstrap bootstrap) {
        if (sendBufferBytes > 0) {
            bootstrap.childOption(ChannelOption.SO_SNDBUF, sendBufferBytes);
        }
        if (receiveBufferBytes > 0) {
            // Connections inherit the size, and TCP needs it before the handshake to choose the window scale.
            bootstrap.option(ChannelOption.SO_RCVBUF, receiveBufferBytes);
        }
        return bootstrap.option(ChannelOption.SO_BACKLOG, backlog);
    }
}
