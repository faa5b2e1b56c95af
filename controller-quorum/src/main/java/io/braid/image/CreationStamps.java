package io.braid.image;

import io.braid.image.config.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Records when partitions were created. A <em>stamp</em> exceeds the {@linkplain ClusterImage#version version} of every
 * image without the partition, and of no image with it.
 *
 * <p>A topic's stamp is part of its id, so it costs no memory and topics still share their shapes: the low 62 bits are
 * the stamp XOR a hash of the high 64. Any other id decodes to a number far beyond all versions, and has no stamp. The stamps of
 * added partitions are in {@link #CONFIG}, as are the stamps of topics whose ids a link or a restore dictates. Stateless.
 */
public final class CreationStamps {
    /** Lists the first partition and the stamp of each addition, as in {@code 4:120,8:977}. Clients can neither see nor set it. */
    public static final String CONFIG = "partitions.added";

    private static final int MAX_ADDITIONS = 32;
    private static final int MAX_EXACT_TOPICS = 5_000;
    private static final int MIN_EXACT_BATCH = 500;
    private static final int ROUNDING = 1024;
    private static final long MAX_STAMP = 1L << 36;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private CreationStamps() {}

    /** Turns a random id into one that the controller will stamp. */
    public static Uuid blank(Uuid random) {
        return withStamp(random, 0);
    }

    /** Returns the id of a topic that is added to an image. Only a {@link #blank} id changes. */
    public static Uuid stamped(Uuid proposed, ClusterImage image) {
        return proposed.equals(blank(proposed)) ? withStamp(proposed, image.version() + 1) : proposed;
    }

    /** Returns the stamp in an id, or 0 if it has none. */
    public static long of(Uuid id) {
        long stamp = id.getLeastSignificantBits() ^ blank(id).getLeastSignificantBits();
        return stamp > 0 && stamp < MAX_STAMP ? stamp : 0;
    }

    /** Keeps the variant bits of a random UUID. */
    private static Uuid withStamp(Uuid id, long stamp) {
        long high = id.getMostSignificantBits();
        return new Uuid(high, Long.MIN_VALUE | (((high * MULTIPLIER) >>> 2) ^ stamp));
    }

    /**
     * Returns the stamp for a batch of topics that a link adds to an image. In a large cluster, the stamps of small batches are
     * rounded up so that their topics share shapes. A later stamp can make a group read more, but never less.
     */
    public static long ofMirrored(int topics, ClusterImage image) {
        boolean exact = topics >= MIN_EXACT_BATCH || image.topicCount() < MAX_EXACT_TOPICS;
        return exact ? image.version() + 1 : (image.version() / ROUNDING + 1) * ROUNDING;
    }

    /** Returns the config that stamps all partitions of a new topic. */
    public static Configs asConfig(long stamp) {
        return Configs.of(Map.of(CONFIG, "0:" + stamp));
    }

    /** Returns the configs of a topic of the image that is about to gain partitions. */
    public static Configs withAddition(TopicImage topic, ClusterImage image) {
        List<String> additions = new ArrayList<>(additions(topic));
        additions.add(topic.partitionCount() + ":" + (image.version() + 1));
        if (additions.size() > MAX_ADDITIONS) {
            // The later stamp can make a group read more, but never less.
            String oldest = additions.remove(0);
            additions.set(0, partitionOf(oldest) + ":" + stampOf(additions.get(0)));
        }
        return Configs.of(Map.of(CONFIG, String.join(",", additions))).over(topic.configs());
    }

    /** Returns the configs for a new topic, which a restore may have taken from another one. */
    public static Configs withoutAdditions(Configs configs) {
        if (!configs.containsKey(CONFIG)) {
            return configs;
        }
        Map<String, String> others = new TreeMap<>(configs);
        others.remove(CONFIG);
        return Configs.of(others);
    }

    /** Returns the first partition of an image's topic that was created after a version, or the partition count. */
    public static int firstAfter(long version, TopicImage topic, ClusterImage image) {
        long created = of(topic.id());
        if (created > version && created <= image.version()) {
            return 0;
        }
        for (String addition : additions(topic)) {
            if (stampOf(addition) > version) {
                return partitionOf(addition);
            }
        }
        return topic.partitionCount();
    }

    /** Returns the partition counts that a topic had before its recorded additions. */
    public static List<Integer> earlierCounts(TopicImage topic) {
        return additions(topic).stream()
                .map(CreationStamps::partitionOf)
                .filter(count -> count > 0)
                .toList();
    }

    private static List<String> additions(TopicImage topic) {
        String value = topic.configs().get(CONFIG);
        return value == null ? List.of() : List.of(value.split(","));
    }

    private static int partitionOf(String addition) {
        return Integer.parseInt(addition.substring(0, addition.indexOf(':')));
    }

    private static long stampOf(String addition) {
        return Long.parseLong(addition.substring(addition.indexOf(':') + 1));
    }
}
