package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.LocalController;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirroredStampsTest {
    private static final Uuid LINK = new Uuid(1, 1);

    private final LocalController controller = new Brokers(1).controller();

    @BeforeEach
    void createLink() {
        var source = new MirrorSource("source:9092", SecretSettings.NONE, "source");
        apply(new MirrorChange.CreateLink("east", source, List.of(), 0));
    }

    @Test
    void copyIsNewOnlyForEarlierGroups() {
        long before = controller.image().version();
        long after = copy(0, 1);
        apply(new MirrorChange.Sync(new Command.CreatePartitions(List.of(new Command.NewPartitions("t0", 2)), false)));

        assertThat(firstNew(before, 0)).isZero();
        assertThat(firstNew(after, 0)).isOne();
        assertThat(firstNew(controller.image().version(), 0)).isEqualTo(2);
    }

    @Test
    void singleCopiesInALargeClusterShareAStampAndStayNew() {
        IntStream.range(0, 11).forEach(page -> copy(page * 1_000, 1_000));
        long imported = controller.image().version();
        long between = copy(20_000, 1);
        copy(20_001, 1);

        assertThat(firstNew(imported, 10_999)).isOne();
        assertThat(firstNew(imported, 20_000)).isZero();
        assertThat(firstNew(between, 20_001)).isZero();
        assertThat(topic(20_000).configs()).isEqualTo(topic(20_001).configs());
    }

    private long copy(int first, int count) {
        List<NewTopic> topics = IntStream.range(first, first + count)
                .mapToObj(i -> NewTopic.of(new Uuid(7, i), "t" + i, 1, 1, Map.of()))
                .toList();
        apply(new MirrorChange.CreateMirroredTopics(new Command.CreateTopics(topics, PoolPolicy.DEFAULT, false), true));
        return controller.image().version();
    }

    private void apply(MirrorChange change) {
        assertThat(controller.apply(new Command.Mirror(LINK, change)).ok()).isTrue();
    }

    private TopicImage topic(int number) {
        return controller.image().topic("t" + number).orElseThrow();
    }

    private int firstNew(long groupStart, int number) {
        return CreationStamps.firstAfter(groupStart, topic(number), controller.image());
    }
}
