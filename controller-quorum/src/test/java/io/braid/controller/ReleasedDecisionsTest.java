package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays histories that each release decided, and compares the whole image with that of the release. A node decides its
 * stored commands again at each start, so a difference could assign a topic to other shards than those with its records.
 * Never record the histories again: make the changed decision depend on a new level instead.
 */
class ReleasedDecisionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"})
    void replayYieldsTheImagesOfTheRelease(String release) throws IOException {
        int images = 0;
        try (var zip = new ZipInputStream(getClass().getResourceAsStream("decisions-" + release + ".zip"))) {
            for (ZipEntry history; (history = zip.getNextEntry()) != null; ) {
                images += replay(history.getName(), new DataInputStream(new ByteArrayInputStream(zip.readAllBytes())));
            }
        }
        assertThat(images).isPositive();
    }

    /** Reads proposals, each followed by an image or by nothing, and returns the number of compared images. */
    private static int replay(String history, DataInputStream in) throws IOException {
        MetadataState state = MetadataState.EMPTY;
        List<Command> recent = new ArrayList<>();
        int images = 0;
        for (long index = 1; in.available() > 0; index++) {
            Proposal proposal = ProposalCodec.decode(in.readNBytes(in.readInt()));
            state = state.apply(index, proposal).state();
            recent.add(proposal.command());
            byte[] snapshot = in.readNBytes(in.readInt());
            if (snapshot.length > 0) {
                SnapshotCodec.Decoder released = new SnapshotCodec.Decoder();
                released.accept(snapshot);
                ClusterImage image = state.image();
                assertThat(image)
                        .as(() -> history + " at level " + image.metadataVersion() + ", after " + recent)
                        .isEqualTo(released.finish().image());
                recent.clear();
                images++;
            }
        }
        return images;
    }
}
