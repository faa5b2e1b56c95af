package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SocketOptionsTest {
    @Test
    void acceptedConnectionsHaveTheConfiguredBuffers() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        try (Socket client = new Socket()) {
            Channel listener = new SocketOptions(7, 20_000, 30_000)
                    .applyTo(new ServerBootstrap())
                    .group(group)
                    .channel(NioServerSocketChannel.class)
                    .childHandler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel connection) {
                            accepted.complete(connection);
                        }
                    })
                    .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .sync()
                    .channel();
            client.connect(listener.localAddress());

            Channel connection = accepted.get(1, TimeUnit.MINUTES);
            assertThat(listener.config().getOption(ChannelOption.SO_BACKLOG)).isEqualTo(7);
            assertThat(connection.config().getOption(ChannelOption.SO_SNDBUF)).isEqualTo(20_000);
            assertThat(connection.config().getOption(ChannelOption.SO_RCVBUF)).isEqualTo(30_000);
        } finally {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void defaultLeavesBufferSizesToTheOperatingSystem() {
        ServerBootstrap bootstrap = SocketOptions.DEFAULT.applyTo(new ServerBootstrap());

        assertThat(bootstrap.config().options()).containsOnlyKeys(ChannelOption.SO_BACKLOG);
        assertThat(bootstrap.config().childOptions()).isEmpty();
    }
}
