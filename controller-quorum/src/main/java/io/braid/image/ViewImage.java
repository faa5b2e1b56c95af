package io.braid.image;

/** A topic that stores nothing, but exposes the topics with a prefix. Obtain it from {@link TopicImage#asView}. */
public record ViewImage(TopicImage topic) {
    public static final String REORDERING = "view.reordering.enable";

    public ViewImage {
        if (!topic.isView()) {
            throw new IllegalArgumentException(topic.name() + " is not a view");
        }
    }

    public String name() {
        return topic.name();
    }

    /** Returns the name prefix of the covered topics. */
    public String prefix() {
        return topic.configs().get(TopicImage.VIEW_OF);
    }

    public boolean covers(String topicName) {
        return topicName.startsWith(prefix());
    }

    /** Returns whether partitions may move although the view can then return their records out of order. */
    public boolean allowsReordering() {
        return Boolean.parseBoolean(topic.configs().getOrDefault(REORDERING, "").trim());
    }
}
