package io.braid.perf.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PortsTest {

    @AfterEach
    void forget() {
        System.clearProperty("braid.ports");
    }

    @Test
    void systemPropertySetsTheBasePort() throws IOException {
        int base = Ports.free(3).base();
        System.setProperty("braid.ports", Integer.toString(base));

        assertThat(Ports.free(3)).isEqualTo(new Ports(base));
        assertThat(Ports.free(3).of(2, Ports.RAFT)).isEqualTo(base + 22);
    }

    @Test
    void portInUseIsReported() throws IOException {
        Ports ports = Ports.free(3);
        System.setProperty("braid.ports", Integer.toString(ports.base()));
        try (ServerSocket taken = new ServerSocket(ports.of(3, Ports.ADMIN), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();

            assertThatThrownBy(() -> Ports.free(3))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("braid.ports");
        }
    }
}
