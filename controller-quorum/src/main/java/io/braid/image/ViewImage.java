package io.braid.image;

/** A topic that stores nothing, but exposes the topics with a prefix. Obtain it from {@link TopicImage#asView}. */
public record ViewImage(TopicImage topic) {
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
}
