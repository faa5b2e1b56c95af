package io.braid.broker.archive.erasure;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.junit.jupiter.api.Test;

class BoundariesTest {
    @Test
    void isolatedBrokerDoesNotTrustItsLeaders() {
        Boundaries boundaries = new Boundaries(new ErasureNode(
                null, null, Optional.empty(), null, () -> CompletableFuture.failedFuture(new TimeoutException())));

        assertThatThrownBy(boundaries::deadLetters).isInstanceOf(BrokerNotAvailableException.class);
        assertThatThrownBy(() -> boundaries.clamp(null)).hasMessageContaining("no controller has confirmed");
    }
}
