package io.braid.client.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class SocketsTest {
    @Test
    void triesEachAddress() throws IOException {
        InetAddress live = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        InetAddress dead = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        try (ServerSocket server = new ServerSocket(0, 1, live);
                Socket socket = Sockets.connect(new InetAddress[] {dead, live, dead}, server.getLocalPort(), 5_000)) {
            assertThat(socket.getInetAddress()).isEqualTo(live);
            assertThatIOException()
                    .isThrownBy(() -> Sockets.connect(new InetAddress[] {dead, dead}, server.getLocalPort(), 100));
        }
    }
}
