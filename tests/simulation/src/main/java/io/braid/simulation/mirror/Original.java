package io.braid.simulation.mirror;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.simulation.ledger.Ledger;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** One incarnation of a topic at the source, and the changes that its copy must follow. */
final class Original {
    final Uuid id;
    final String name;
    final Ledger ledger;
    final TopicHistory history;

    /** Whether an operator has requested the topic's deletion. */
    boolean deleted;

    /** The acknowledged log start offset of partition 0. */
    long logStart;

    /** The group's last acknowledged offset in partition 0, or -1. */
    long committed = -1;

    /** Whether that offset may have been deleted, or replaced by a delayed commit. */
    boolean rewound;

    Original(Uuid id, Ledger ledger, TopicHistory history) {
        this.id = id;
        this.name = history.name;
        this.ledger = ledger;
        this.history = history;
    }

    /** Returns the records that were acknowledged or read so far. */
    List<Write> stored() {
        return ledger.writes().stream()
                .filter(write -> write.topic == history && write.offset() >= 0)
                .toList();
    }

    Optional<TopicImage> copyIn(ClusterImage standby) {
        return standby.topic(name)
                .filter(topic -> topic.mirror().isPresent() && topic.sourceId().equals(id));
    }
}
