package io.braid.protocol.network;

import static io.braid.protocol.network.DescriptorBudget.Priority.CLIENT;
import static io.braid.protocol.network.DescriptorBudget.Priority.INTERNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Frames;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DescriptorBudgetTest {
    private final DescriptorBudget budget = new DescriptorBudget();

    private int fill(DescriptorBudget.Priority priority) {
        int accepted = 0;
        while (budget.tryEnter(priority)) {
            accepted++;
        }
        return accepted;
    }

    @ParameterizedTest
    @CsvSource({"256,200,28,7", "1024,200,568,64", "10240,240,7500,625", "100000,50000,40000,2500", "1024,1024,0,0"})
    void clientsAndThenPeersLeaveAReserve(int limit, int files, int clients, int peers) {
        budget.onSample(limit, OptionalLong.of(files));

        assertThat(budget.clientLimit()).isEqualTo(clients);
        assertThat(fill(CLIENT)).isEqualTo(clients);
        assertThat(fill(INTERNAL)).isEqualTo(peers);
        assertThat(budget.onSample(limit, OptionalLong.of(files + clients + peers)))
                .as("connections to close")
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"1", "500", "5000", "100000"})
    void suggestedLimitSuffices(int connections) {
        budget.onSample(256, OptionalLong.of(200));
        budget.onSample(budget.limitFor(connections), OptionalLong.of(200));
        assertThat(budget.clientLimit()).isGreaterThanOrEqualTo(connections);
    }

    @Test
    void newFilesDisplaceConnections() {
        budget.onSample(1024, OptionalLong.of(200));
        int clients = fill(CLIENT);

        assertThat(budget.onSample(1024, OptionalLong.of(300 + clients))).isZero();
        assertThat(budget.onSample(1024, OptionalLong.of(400 + clients))).isEqualTo(200);
    }

    @Test
    void worksWithoutALimitOrACount() {
        assertThat(budget.clientLimit()).isGreaterThan(1 << 30);

        budget.onSample(4096, OptionalLong.empty());
        assertThat(budget.clientLimit()).isEqualTo(1536);

        budget.onSample(Long.MAX_VALUE, OptionalLong.of(200));
        assertThat(budget.clientLimit()).isGreaterThan(1 << 30);
    }

    @Test
    void serverRejectsAConnectionUntilAnIdleOneHasClosed() throws Exception {
        budget.onSample(102, OptionalLong.of(100));
        ConnectionQuota quota = new ConnectionQuota(ConnectionQuota.Limits.NONE, budget, CLIENT);
        try (TestServer server = new TestServer(
                        TestServer.defaultConfig().withConnections(quota), Frames.everything(), request -> {});
                RawClient first = server.connect();
                RawClient second = server.connect()) {
            TestServer.await("the second connection is rejected", () -> server.rejected.get() == 1);
            TestServer.await("the first connection is open", () -> server.server.connectionCount() == 1);
            assertThat(second.isClosedByServer()).isTrue();

            assertThat(quota.closeIdle(5, Duration.ofHours(1))).isZero();
            assertThat(quota.closeIdle(5, Duration.ZERO)).isEqualTo(1);

            assertThat(first.isClosedByServer()).isTrue();
            TestServer.await("the descriptor is free", () -> budget.hasRoom(CLIENT));
        }
    }
}
