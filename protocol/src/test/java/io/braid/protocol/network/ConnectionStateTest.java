package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class ConnectionStateTest {
    @Test
    void keepsTheLatestValueOfEachClass() {
        ConnectionState state = new ConnectionState(
                NodeRuntime.SYSTEM,
                1,
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Principal.ANONYMOUS);
        assertThat(state.get(String.class)).isEmpty();

        state.put("first");
        state.put(7);
        state.put("second");

        assertThat(state.get(String.class)).contains("second");
        assertThat(state.get(Integer.class)).contains(7);
        assertThat(state.get(Number.class)).isEmpty();
    }
}
