package io.braid.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.admin.Fixture;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class SwitchWaitTest {
    @Test
    void requestsKeepTheirOrderAcrossSeveralWaits() {
        List<CompletableFuture<Boolean>> images = new ArrayList<>();
        Fixture metadata = new Fixture() {
            @Override
            public CompletableFuture<Boolean> awaitImage(Predicate<ClusterImage> condition, long maxMs) {
                images.add(new CompletableFuture<>());
                return images.get(images.size() - 1);
            }
        };
        var connection = new ConnectionState(
                1,
                Fixture.LISTENER,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Principal.ANONYMOUS,
                ImmediateEventExecutor.INSTANCE);
        List<Integer> handled = new ArrayList<>();
        SwitchWait.start(connection, metadata, image -> false, () -> handled.add(1));
        SwitchWait wait = connection.get(SwitchWait.class).orElseThrow();
        wait.delay(() -> SwitchWait.start(connection, metadata, image -> false, () -> handled.add(2)));
        wait.delay(() -> handled.add(3));
        assertThat(handled).isEmpty();

        images.get(0).complete(true);
        assertThat(handled).containsExactly(1);
        images.get(1).complete(false);
        assertThat(handled).containsExactly(1, 2, 3);
        assertThat(wait.isWaiting()).isFalse();
    }
}
