package io.braid.broker.descriptor;

import io.braid.image.ClusterImage;
import org.apache.kafka.common.Uuid;

/** The topics that a request or a session is about to look up. Must not change while another thread loads them. */
@FunctionalInterface
public interface NamedTopics {
    NamedTopics NONE = visitor -> {};

    /** Receives topics, which may repeat and need not exist. */
    @FunctionalInterface
    interface Visitor {
        /** Receives a topic by name, or by id if the name is null or empty. */
        void either(String name, Uuid id);

        default void name(String name) {
            either(name, Uuid.ZERO_UUID);
        }

        default void id(Uuid id) {
            either("", id);
        }
    }

    void forEach(Visitor visitor);

    /** Returns whether an event loop may look up all the topics. */
    default boolean areInMemory(ClusterImage image) {
        if (!image.hasTopicFiles()) {
            return true;
        }
        boolean[] all = {true};
        forEach((name, id) -> all[0] = all[0]
                && (isPresent(name)
                        ? image.isTopicInMemory(name)
                        : id.equals(Uuid.ZERO_UUID) || image.isTopicInMemory(id)));
        return all[0];
    }

    /** Caches the topics, and blocks. If the cache evicts one before its use, its pages are still in the page cache. */
    default void load(ClusterImage image) {
        forEach((name, id) -> {
            var unused = isPresent(name) ? image.topic(name) : image.topic(id);
        });
    }

    private static boolean isPresent(String name) {
        return name != null && !name.isEmpty();
    }
}
