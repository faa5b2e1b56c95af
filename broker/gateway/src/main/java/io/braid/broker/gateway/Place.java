package io.braid.broker.gateway;

import io.braid.image.TopicImage;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Where things are served, and how a broker says that they are served elsewhere. Stateless. */
enum Place {
    /** Partitions, by their leaders. */
    LEADER(Errors.LEADER_NOT_AVAILABLE, Errors.NOT_LEADER_OR_FOLLOWER) {
        @Override
        int of(ClusterMap map, Row<?> row) {
            return map.leader(row.name(), row.topicId(), row.partition());
        }

        @Override
        boolean moved(ClusterMap map, Row<?> row, Errors error) {
            boolean behind = error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.UNKNOWN_TOPIC_ID;
            return LEADER_MOVED.contains(error)
                    || (behind
                            && map.has(row.name(), row.topicId(), row.partition())); // the broker does not know it yet
        }

        @Override
        boolean known(ClusterMap map, Row<?> row) {
            return map.has(row.name(), row.topicId(), row.partition());
        }

        /** Some requests name a topic, others have its id. */
        @Override
        Subject subject(ClusterMap map, Row<?> row) {
            Uuid id = map.topic(row.name(), row.topicId()).map(TopicImage::id).orElse(row.topicId());
            return id.equals(Uuid.ZERO_UUID)
                    ? super.subject(map, row)
                    : new Subject(this, new Row.Key("", id, row.partition()));
        }
    },
    /** Groups, by their coordinators. */
    GROUP(Errors.NOT_COORDINATOR, Errors.NOT_COORDINATOR) {
        @Override
        int of(ClusterMap map, Row<?> row) {
            return map.coordinator(Topic.GROUP_METADATA_TOPIC_NAME, row.name());
        }

        @Override
        boolean moved(ClusterMap map, Row<?> row, Errors error) {
            return COORDINATOR_MOVED.contains(error);
        }
    },
    /** Transactional ids, by their coordinators. */
    TRANSACTION(Errors.NOT_COORDINATOR, Errors.NOT_COORDINATOR) {
        @Override
        int of(ClusterMap map, Row<?> row) {
            return map.coordinator(Topic.TRANSACTION_STATE_TOPIC_NAME, row.name());
        }

        @Override
        boolean moved(ClusterMap map, Row<?> row, Errors error) {
            return COORDINATOR_MOVED.contains(error);
        }
    };

    private static final Set<Errors> LEADER_MOVED = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.FENCED_LEADER_EPOCH,
            Errors.UNKNOWN_LEADER_EPOCH,
            Errors.REPLICA_NOT_AVAILABLE);

    private static final Set<Errors> COORDINATOR_MOVED =
            Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE, Errors.COORDINATOR_LOAD_IN_PROGRESS);

    private final Errors nobody;
    private final Errors lost;

    Place(Errors nobody, Errors lost) {
        this.nobody = nobody;
        this.lost = lost;
    }

    /** The broker that serves it, {@link Routing#NOBODY} when none does now. */
    abstract int of(ClusterMap map, Row<?> row);

    /** Whether an error says that another broker serves it, or will in a moment. */
    abstract boolean moved(ClusterMap map, Row<?> row, Errors error);

    /** Whether the map has it. */
    boolean known(ClusterMap map, Row<?> row) {
        return true;
    }

    /** What a request about it changes. */
    Subject subject(ClusterMap map, Row<?> row) {
        return new Subject(this, row.key());
    }

    /** What clients are told when none serves it. They try again. */
    Errors nobody() {
        return nobody;
    }

    /** What clients are told when no answer came. They try again. */
    Errors lost() {
        return lost;
    }
}
