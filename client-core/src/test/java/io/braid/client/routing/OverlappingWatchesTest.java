package io.braid.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.watch.MetadataWatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverlappingWatchesTest {
    private static final List<MetadataWatchResponse.Broker> BROKER =
            List.of(new MetadataWatchResponse.Broker(4, "host", 9092, ""));
    private RoutingTable table = RoutingTable.EMPTY;

    private void respond(
            long afterVersion, long version, List<MetadataWatchResponse.Broker> brokers, List<Integer> removed) {
        var response =
                new MetadataWatchResponse(version, afterVersion < 0, "cluster", brokers, removed, List.of(), List.of());
        if (RoutingNews.continues(table, afterVersion, response)) {
            table = RoutingNews.apply(table, response);
        }
    }

    @Test
    void deltaThatSpansAFencingAndAReturnDoesNotHideTheReturn() {
        respond(-1, 10, BROKER, List.of());
        respond(10, 11, List.of(), List.of(4)); // from another broker
        respond(10, 12, List.of(), List.of()); // from broker 4, which skipped version 11
        assertThat(table.version()).isEqualTo(11);

        respond(11, 12, BROKER, List.of());
        assertThat(table.brokers()).containsOnlyKeys(4);
    }
}
