package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class ReservedPortTest {
    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket server = new ServerSocket();
        server.bind(at(port));
        return server;
    }

    @Test
    void portIsExclusiveAndRefusesConnectionsUntilHandedOver() throws IOException {
        try (ReservedPort reserved = ReservedPort.of(NodeRuntime.SYSTEM, at(0))) {
            int port = reserved.port();
            assertThatThrownBy(() -> ReservedPort.of(NodeRuntime.SYSTEM, at(port)))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> listen(port)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port))
                    .isInstanceOf(ConnectException.class);
            try (ServerSocket server = reserved.handOver(() -> listen(port));
                    Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                assertThat(client.getPort()).isEqualTo(server.getLocalPort());
                assertThatThrownBy(() -> ReservedPort.of(NodeRuntime.SYSTEM, at(port)))
                        .isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void lingeringConnectionsOfAnEarlierListenerDoNotPreventBinding() throws IOException {
        int port;
        try (ServerSocket server = listen(0)) {
            port = server.getLocalPort();
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
                    InputStream received = client.getInputStream()) {
                server.accept().close(); // the side that closes first enters TIME_WAIT
                assertThat(received.read()).isNegative();
            }
        }
        try (ReservedPort reserved = ReservedPort.of(NodeRuntime.SYSTEM, at(port));
                ServerSocket server = reserved.handOver(() -> listen(port))) {
            assertThat(server.getLocalPort()).isEqualTo(port);
        }
    }
}
