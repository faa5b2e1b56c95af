package io.braid.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.braid.perf.nodes.SocketOwners;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 1 is connected through a real proxy to node 2, whose listener is a socket of this test. */
@Timeout(20)
class LinkProxyTest {
    private static final int COMES_MS = 15_000;
    /** The time to wait for bytes that must not arrive. */
    private static final int NOTHING_COMES_MS = 300;

    private final Links links = new Links();
    private ServerSocket listener;
    private LinkProxy proxy;
    private Socket one;
    private Socket two;

    @BeforeEach
    void connect() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        listener = new ServerSocket(0, 10, loopback);
        proxy = new LinkProxy(
                links,
                Links.Lane.BROKER,
                2,
                new InetSocketAddress(loopback, 0),
                new InetSocketAddress(loopback, listener.getLocalPort()),
                (local, remote) -> 1);
        one = new Socket(loopback, proxy.port());
        two = listener.accept();
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        one.close();
        two.close();
        listener.close();
        links.healAll();
    }

    @Test
    void bytesPassInBothDirections() throws IOException {
        assertThat(passes(one, two)).isTrue();
        assertThat(passes(two, one)).isTrue();
    }

    @Test
    void oneWayCutHoldsOneDirectionAndDeliversLate() throws IOException {
        links.cut(1, 2);

        assertThat(heldBack(one, two)).isTrue();
        assertThat(passes(two, one)).isTrue();

        links.heal(1, 2);
        assertThat(arrives(two)).isTrue();
    }

    @Test
    void cutOfAnotherLaneOrPairDoesNotMatter() throws IOException {
        links.cut(1, 2, Links.Lane.RAFT);
        links.cut(1, 3);

        assertThat(passes(one, two)).isTrue();
    }

    @Test
    void cutDelaysTheCloseOfAConnection() throws IOException {
        links.cut(2, 1);
        two.close();

        assertThat(silent(one)).isTrue();

        links.healAll();
        assertThat(ends(one)).isTrue();
    }

    @Test
    void connectionThatLostBytesCarriesNoMore() throws IOException {
        links.silence(1, 2);

        assertThat(heldBack(one, two)).isTrue();
        assertThat(passes(two, one)).isTrue();

        links.healAll();
        assertThat(heldBack(one, two)).isTrue();
        assertThat(passes(two, one)).isTrue();
    }

    @Test
    void idleConnectionSurvivesPacketLoss() throws IOException {
        links.silence(1, 2);
        links.silence(2, 1);
        links.heal(1, 2);
        links.heal(2, 1);

        assertThat(passes(one, two)).isTrue();
        assertThat(passes(two, one)).isTrue();
    }

    @Test
    void lostCloseIsDetectedByTheNextWrite() throws Exception {
        links.silence(1, 2);
        links.silence(2, 1);
        two.close();
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(20))
                .until(() -> proxy.halfOpen() > 0);
        assertThat(silent(one)).isTrue();

        links.healAll();
        assertThat(silent(one)).isTrue();

        write(one);
        assertThat(isReset(one)).isTrue();
    }

    @Test
    void connectionOpenedDuringPacketLossCompletesAfterHealing() throws IOException {
        links.silence(2, 1);
        listener.setSoTimeout(NOTHING_COMES_MS);
        try (Socket late = new Socket(one.getInetAddress(), one.getPort())) {
            write(late);
            assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);

            links.healAll();
            listener.setSoTimeout(COMES_MS);
            try (Socket accepted = listener.accept()) {
                assertThat(arrives(accepted)).isTrue();
            }
        }
    }

    @Test
    void droppedConnectionsCloseAtBothEnds() throws IOException {
        proxy.drop(3);
        assertThat(passes(one, two)).isTrue();

        proxy.drop(1);
        assertThat(ends(one)).isTrue();
        assertThat(ends(two)).isTrue();
    }

    @Test
    void findsTheProcessThatOwnsAConnection() {
        assumeTrue(SocketOwners.available(), "needs /proc");
        long me = ProcessHandle.current().pid();

        assertThat(Machines.owner(one.getLocalPort(), one.getPort(), Map.of(4, me)))
                .isEqualTo(4);
        assertThat(Machines.owner(one.getLocalPort(), one.getPort(), Map.of())).isEqualTo(Links.CLIENTS);
        assertThat(Machines.owner(1, 1, Map.of(4, me))).isEqualTo(Links.CLIENTS);
    }

    private static boolean passes(Socket from, Socket to) throws IOException {
        write(from);
        return arrives(to);
    }

    private static boolean heldBack(Socket from, Socket to) throws IOException {
        write(from);
        return silent(to);
    }

    private static void write(Socket from) throws IOException {
        from.getOutputStream().write(42);
    }

    private static boolean arrives(Socket at) throws IOException {
        at.setSoTimeout(COMES_MS);
        return at.getInputStream().read() == 42;
    }

    private static boolean ends(Socket at) throws IOException {
        at.setSoTimeout(COMES_MS);
        return at.getInputStream().read() < 0;
    }

    private static boolean isReset(Socket at) throws IOException {
        at.setSoTimeout(COMES_MS);
        try {
            return at.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (SocketException e) {
            return true;
        }
    }

    private static boolean silent(Socket at) throws IOException {
        at.setSoTimeout(NOTHING_COMES_MS);
        try {
            at.getInputStream().read();
            return false;
        } catch (SocketTimeoutException e) {
            return true;
        }
    }
}
