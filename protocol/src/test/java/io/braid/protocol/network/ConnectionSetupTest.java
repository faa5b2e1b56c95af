package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.network.ConnectionSetup.Step;
import org.junit.jupiter.api.Test;

class ConnectionSetupTest {
    private static final long LIMIT_NS = 1_000;

    private final long startNs = System.nanoTime() + 1_000_000_000;
    private final ClientAddress address = new ClientAddress(System.nanoTime());

    private ConnectionSetup first(Step awaited) {
        address.advance(startNs);
        return new ConnectionSetup(address, awaited, startNs);
    }

    private boolean isLate(ConnectionSetup arrival, long afterNs) {
        return arrival.isLate(LIMIT_NS, startNs + afterNs);
    }

    @Test
    void eachClientStepHasItsOwnTimeout() {
        ConnectionSetup arrival = first(Step.HELLO);
        assertThat(isLate(arrival, LIMIT_NS)).isFalse();
        assertThat(isLate(arrival, LIMIT_NS + 1)).isTrue();
        assertThat(arrival.missing()).isEqualTo("no TLS");

        arrival.await(Step.HANDSHAKE, startNs + 900);
        assertThat(isLate(arrival, 1_900)).isFalse();
        assertThat(isLate(arrival, 1_901)).isTrue();

        arrival.await(Step.LOGIN, startNs + 1_800);
        assertThat(isLate(arrival, 2_800)).isFalse();
        assertThat(isLate(arrival, 2_801)).isTrue();
        assertThat(arrival.missing()).isEqualTo("no authentication");

        arrival.await(Step.NOTHING, startNs + 2_800);
        assertThat(isLate(arrival, 1_000_000)).isFalse();
    }

    @Test
    void clientWaitingForTheServerIsNotLate() {
        ConnectionSetup arrival = first(Step.HELLO);
        arrival.await(Step.TURN, startNs);
        assertThat(isLate(arrival, 1_000_000)).isFalse();
    }

    @Test
    void progressOnOtherConnectionsExtendsTheTimeout() {
        ConnectionSetup slow = first(Step.HANDSHAKE);
        ConnectionSetup other = new ConnectionSetup(address, Step.HANDSHAKE, startNs);
        other.await(Step.LOGIN, startNs + 800);
        assertThat(isLate(slow, 1_800)).isFalse();
        assertThat(isLate(slow, 1_801)).isTrue();

        ConnectionSetup begins = new ConnectionSetup(address, Step.HELLO, startNs);
        begins.await(Step.TURN, startNs + 1_800); // it has sent its ClientHello, unlike the client's other connections
        assertThat(isLate(slow, 2_800)).isFalse();
        begins.await(Step.HANDSHAKE, startNs + 2_800); // progress by the server does not count
        assertThat(isLate(slow, 2_801)).isTrue();

        for (long now = 800; now <= 30 * LIMIT_NS; now += 800) { // the extension is limited
            address.advance(startNs + now);
            assertThat(isLate(slow, now)).isEqualTo(now > 20 * LIMIT_NS);
        }
    }
}
