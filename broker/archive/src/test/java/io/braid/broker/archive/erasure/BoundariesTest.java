package io.braid.broker.archive.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.junit.jupiter.api.Test;

class BoundariesTest implements MetadataSource {
    @Override
    public ClusterImage image() {
        return ClusterImage.EMPTY;
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        return CompletableFuture.failedFuture(new TimeoutException());
    }

    @Test
    void endsIncludeUncommittedLettersButDoNotWaitForLaterOrTruncatedOnes() {
        Partition busy = new Partition(Uuid.ONE_UUID, 0);
        Partition truncated = new Partition(Uuid.ONE_UUID, 1);
        Iterator<List<Range>> responses = List.of(
                        List.of(range(0, 2), range(3, 5)), List.of(range(1, 4), range(3, 3)), List.of(range(2, 9)))
                .iterator();
        Boundaries boundaries =
                new Boundaries(new ErasureNode(null, this, Optional.empty(), partitions -> responses.next()));

        assertThat(boundaries.readCommitted(List.of(busy, truncated)))
                .isEqualTo(Map.of(busy, range(2, 9), truncated, range(3, 3)));
    }

    private static Range range(long highWatermark, long logEndOffset) {
        return new Range(0, highWatermark, 0, logEndOffset);
    }

    @Test
    void isolatedBrokerDoesNotTrustItsLeaders() {
        Boundaries boundaries = new Boundaries(new ErasureNode(null, this, Optional.empty(), null));

        assertThatThrownBy(boundaries::deadLetters).isInstanceOf(BrokerNotAvailableException.class);
        assertThatThrownBy(() -> boundaries.clamp(null)).hasMessageContaining("no controller has confirmed");
    }
}
