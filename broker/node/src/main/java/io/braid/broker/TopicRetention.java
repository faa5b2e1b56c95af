package io.braid.broker;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import org.apache.kafka.common.Uuid;

/** Resolves the retention settings of topics from one metadata image. Immutable. */
final class TopicRetention implements RetentionPolicy {
    private final ClusterImage image;
    private final TopicSettingsCache settings;

    TopicRetention(ClusterImage image, TopicSettingsCache settings) {
        this.image = image;
        this.settings = settings;
    }

    @Override
    public Retention of(Uuid topic) {
        return image.topic(topic).map(this::of).orElse(Retention.UNLIMITED);
    }

    @Override
    public void of(Uuid[] topics, int count, Retention[] found) {
        TopicImage[] images = new TopicImage[count];
        image.topics(topics, count, images);
        for (int i = 0; i < count; i++) {
            found[i] = images[i] == null ? Retention.UNLIMITED : of(images[i]);
        }
    }

    /**
     * Caps the time at the wall clock. A shard's clock stays ahead after the wall clock is set back, which must not
     * make records expire early.
     */
    @Override
    public long referenceTimeMs(long nowMs) {
        return Math.min(nowMs, System.currentTimeMillis());
    }

    private Retention of(TopicImage topic) {
        TopicSettings found = settings.of(image, topic);
        return found.delete()
                ? new Retention(found.retentionMs(), found.retentionBytes(), found.segmentMs(), found.segmentBytes())
                : Retention.UNLIMITED;
    }
}
