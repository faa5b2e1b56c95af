package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.link.MirrorState;
import io.braid.image.link.TopicMirror;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class MqttTopicsTest {
    private static final Uuid FIRST = created(1);
    private static final Uuid SECOND = created(2);

    private static Uuid created(long random) {
        return CreationStamps.stamped(CreationStamps.blank(new Uuid(random, random)), ClusterImage.EMPTY);
    }

    private static TopicImage topic(Uuid id) {
        return new TopicImage(id, "t", 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);
    }

    private static TopicImage copyOf(Uuid source, long link) {
        Uuid mask = new Uuid(link << 20, link << 40);
        TopicMirror mirror = new TopicMirror(mask, "link", MirrorState.PROMOTED, mask, List.of());
        return topic(mirror.translate(source)).withMirror(mirror);
    }

    @Test
    void positionsSurviveAFailoverAndTheWayBack() {
        TopicImage standby = copyOf(FIRST, 5);

        assertThat(List.of(topic(FIRST), standby, copyOf(standby.id(), 6)))
                .allMatch(topic -> MqttTopics.isSame(topic, FIRST));
        assertThat(MqttTopics.isSame(standby, standby.id())).isTrue();
    }

    @Test
    void positionsDoNotReachALaterTopicOrItsCopy() {
        assertThat(List.of(topic(SECOND), copyOf(SECOND, 5))).noneMatch(topic -> MqttTopics.isSame(topic, FIRST));
    }
}
