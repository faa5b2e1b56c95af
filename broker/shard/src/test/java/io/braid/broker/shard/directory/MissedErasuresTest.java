package io.braid.broker.shard.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.Erasures;
import io.braid.image.MetadataRecord;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.log.LogDirectory;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissedErasuresTest {
    private static final ErasureLocation SELF = ErasureLocation.broker(1);
    private static final Erasures COMPLETED = ended(SELF, ErasureLocation.REPLICAS);

    @TempDir
    Path path;

    private LogDirectory directory;

    @BeforeEach
    void open() throws Exception {
        Files.createDirectories(path.resolve("shards/3"));
        Files.createDirectories(path.resolve("shards/5"));
        directory = LogDirectory.open(path, LogConfig.defaults(), LogListener.NONE);
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    @Test
    void logsThatMissedAnErasureStayUncleanUntilTheyAreReplaced() throws IOException {
        start(Erasures.NONE);

        MissedErasures returned = start(COMPLETED);
        assertThat(unclean(returned)).containsExactly(3, 5);
        returned.onGone(3);

        assertThat(path.resolve("seen-erasures")).hasContent("erasure=7\nunclean=5\nversion=1\ncrc=03b3da37\n");
        assertThat(unclean(start(COMPLETED))).containsExactly(5);
    }

    @Test
    void logsThatCompletedTheErasureAreClean() throws IOException {
        start(Erasures.NONE).onErased(7);

        assertThat(unclean(start(COMPLETED))).isEmpty();
    }

    @Test
    void logsAreCleanIfTheErasureContinuesOrEndedWithoutThisBroker() throws IOException {
        start(Erasures.NONE);

        assertThat(unclean(start(ended(SELF)))).isEmpty();
        assertThat(unclean(start(ended(ErasureLocation.broker(2), ErasureLocation.REPLICAS))))
                .isEmpty();
    }

    @Test
    void directoryOfAnEarlierReleaseIsClean() throws IOException {
        assertThat(unclean(start(COMPLETED))).isEmpty();
        assertThat(unclean(start(COMPLETED))).isEmpty();
    }

    private MissedErasures start(Erasures erasures) throws IOException {
        MissedErasures missed = new MissedErasures(1, new LogDirectories(List.of(path), Map.of(path, directory)));
        missed.apply(erasures);
        return missed;
    }

    private static List<Integer> unclean(MissedErasures missed) {
        return Stream.of(3, 4, 5).filter(missed::contains).toList();
    }

    private static Erasures ended(ErasureLocation... locations) {
        Erasure erasure = new Erasure(
                new Erasure.Request(1, TopicScope.topic("orders"), 0, "User:admin", 0, 1),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                7,
                ErasedKeys.NONE,
                List.of(),
                Stream.of(locations)
                        .map(location -> ErasureStep.complete(location, 1))
                        .toList());
        return ClusterImage.EMPTY
                .apply(7, List.of(new MetadataRecord.ErasureChanged(erasure)))
                .erasures();
    }
}
