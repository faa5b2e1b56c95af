package io.braid.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.MetadataWatchResponse.Coverage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixWatchTest {
    private final PrefixWatch watch = new PrefixWatch();

    private MetadataWatchRequest request() {
        return watch.request(List.of());
    }

    private static MetadataWatchResponse response(long version, Coverage coverage) {
        return new MetadataWatchResponse(version, false, "", List.of(), List.of(), List.of(), List.of())
                .withChanged(coverage, List.of());
    }

    @Test
    void prefixIsCommonToAllTopics() {
        List.of("car.12", "car.1", "car.27").forEach(topic -> watch.cover(topic, 1));
        assertThat(request().prefix()).contains("car.");

        watch.cover("bus", 1);
        assertThat(request().prefix()).contains("");
    }

    @Test
    void topicThatIsCoveredDuringRequestMissesNoChanges() {
        watch.cover("car.1", 5);
        MetadataWatchRequest narrow = request();
        watch.cover("car.2", 3);

        watch.onResponse(narrow, response(9, Coverage.COMPLETE));
        assertThat(request().afterVersion()).isEqualTo(3);

        watch.onResponse(request(), response(9, Coverage.COMPLETE));
        assertThat(request().afterVersion()).isEqualTo(9);
    }

    @Test
    void olderClusterIsPolledLessOften() {
        watch.cover("car.1", 5);
        Duration normal = watch.interval();

        watch.onResponse(request(), response(5, Coverage.NONE));

        assertThat(watch.interval()).isGreaterThan(normal);
    }
}
