package io.braid.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.MetadataRecord;
import io.braid.quorum.SnapshotServer;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.SnapshotReferral;
import io.braid.quorum.message.VendorResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerDownloadTest {
    private static final ClusterImage IMAGE =
            ClusterImage.EMPTY.apply(5, List.of(new MetadataRecord.ClusterCreated("a", MetadataVersion.LATEST)));

    private final FetchMetadataResponse response = new SnapshotServer(Runnable::run)
            .respond(new FetchMetadataRequest(1, 0, 0, 1000), IMAGE, 0, VendorResponse.Leader.UNKNOWN, 0)
            .join()
            .withChecksum();

    private static PeerDownload download(String clusterId, long minVersion, long maxBytes) {
        Endpoint peer = new Endpoint("peers", "127.0.0.1", 1);
        return new PeerDownload(
                new MetadataPuller(1, 0),
                new SnapshotReferral(peer, clusterId, minVersion, maxBytes),
                ClusterImage.EMPTY,
                0);
    }

    @Test
    void acceptsOnlyIntactChunks() throws IOException {
        assertThat(download("a", 5, 1000).onResponse(response, 0)).contains(IMAGE);
        response.chunks().get(0)[7]++;
        assertThatThrownBy(() -> download("a", 5, 1000).onResponse(response, 0)).hasMessageContaining("CRC");
    }

    @ParameterizedTest
    @CsvSource({
        "b, 5, 1000, 0, from cluster a",
        "a, 6, 1000, 0, too old",
        "a, 5, 3, 0, exceeds 3 bytes",
        "a, 5, 1000, 11, too slow"
    })
    void enforcesTheReferral(String clusterId, long minVersion, long maxBytes, long seconds, String problem) {
        assertThatThrownBy(() -> download(clusterId, minVersion, maxBytes)
                        .onResponse(response, TimeUnit.SECONDS.toNanos(seconds)))
                .hasMessageContaining(problem);
    }
}
