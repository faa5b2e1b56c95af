package io.braid.broker.shard.retention;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.table.PartitionKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * Chooses the selections that get {@link ExpiryMarks}: all views, all wide topics, and the patterns and other topics that
 * clients have {@linkplain ScannedSelections scanned}. The keys are stored in the logs, so their hash must not change. Thread-safe.
 */
public final class ExpiryKeys {
    /** Clients scan a topic of up to this many partitions only if they are configured to. */
    private static final int NARROW_PARTITIONS = 256;

    /** The selections that this broker has served since the metadata last had them all. */
    private final Map<String, Predicate<TopicImage>> recent = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<String, Predicate<TopicImage>> parsed = new HashMap<>();
    /** Covers the selections that have left {@link #recent} for a retention check with an older image. */
    private Set<String> stored = Set.of();

    /** The day of the latest {@link #toStore}. */
    private long day;

    private volatile Consumer<String> unmarked = fields -> {};

    public static int ofView(String prefix) {
        return hash("view " + prefix);
    }

    public static int ofTopic(Uuid id) {
        return hash(ScannedSelections.TOPIC + id);
    }

    public static int ofPattern(String regex) {
        return hash(ScannedSelections.PATTERN + regex);
    }

    private static int hash(String selection) {
        CRC32C crc = new CRC32C();
        crc.update(selection.getBytes(StandardCharsets.UTF_8));
        return (int) (crc.getValue() % PartitionKey.FIRST_MOVED);
    }

    /** Tracks a scanned topic. Returns false if there is no room, so that its deletions would get no marks. */
    public boolean onScan(TopicImage topic, ClusterImage image) {
        Uuid id = topic.id();
        return topic.partitionCount() > NARROW_PARTITIONS
                || remember(ScannedSelections.TOPIC + id, other -> other.id().equals(id), image);
    }

    /** Like {@link #onScan(TopicImage, ClusterImage)}, for a pattern. */
    public boolean onScan(String regex, Predicate<String> matches, ClusterImage image) {
        return remember(ScannedSelections.PATTERN + regex, topic -> matches.test(topic.name()), image);
    }

    private synchronized boolean remember(String selection, Predicate<TopicImage> selects, ClusterImage image) {
        if (!recent.containsKey(selection) && !ScannedSelections.hasRoomFor(selection, image, recent.keySet(), day)) {
            return false;
        }
        recent.put(selection, selects);
        if (recent.size() > 2 * ScannedSelections.MAX) {
            recent.remove(recent.keySet().iterator().next());
        }
        return true;
    }

    /** Sets the receiver of the key=value pairs that describe an accepted selection whose room another broker has used. */
    public void reportUnmarkedTo(Consumer<String> receiver) {
        unmarked = receiver;
    }

    /** Returns the command that stores the recently scanned selections, until the image has them. */
    public synchronized Optional<Command> toStore(ClusterImage image, long wallMs) {
        day = TimeUnit.MILLISECONDS.toDays(wallMs);
        if (recent.isEmpty()) {
            return Optional.empty();
        }
        Optional<Command> command = ScannedSelections.store(
                image,
                recent.keySet(),
                day,
                selection -> unmarked.accept(selection.replaceFirst(" ", "=") + " reason=too_many_scans"));
        if (command.isEmpty()) {
            stored = ScannedSelections.in(image).keySet();
            recent.clear();
        }
        return command;
    }

    private synchronized Map<Integer, Predicate<TopicImage>> scanned(ClusterImage image) {
        Set<String> selections = new HashSet<>(ScannedSelections.in(image).keySet());
        selections.addAll(stored);
        parsed.keySet().retainAll(selections);
        selections.forEach(selection -> parsed.computeIfAbsent(selection, ScannedSelections::parse));
        Map<Integer, Predicate<TopicImage>> all = new HashMap<>();
        parsed.forEach((selection, selects) -> all.put(hash(selection), selects));
        recent.forEach((selection, selects) -> all.put(hash(selection), selects));
        return all;
    }

    /** Returns the selections for one retention check, which one thread at a time may use. */
    public ExpiryMarks.Selections in(ClusterImage image) {
        return new Lookup(image, scanned(image));
    }

    /** Remembers the keys of the last topic, because retention visits the partitions in order. */
    private static final class Lookup implements ExpiryMarks.Selections {
        private final ClusterImage image;
        private final Map<Integer, Predicate<TopicImage>> scanned;
        private final Set<String> prefixes = new HashSet<>();
        private final BitSet prefixLengths = new BitSet();
        private final List<Integer> ofViews = new ArrayList<>();
        private final List<Integer> all = new ArrayList<>();
        private TopicImage topic;

        Lookup(ClusterImage image, Map<Integer, Predicate<TopicImage>> scanned) {
            this.image = image;
            this.scanned = scanned;
            image.views().forEach(view -> prefixes.add(view.prefix()));
            prefixes.forEach(prefix -> prefixLengths.set(prefix.length()));
        }

        @Override
        public List<Integer> including(Uuid topicId, int storedAs, long offset) {
            if (topic == null || !topic.id().equals(topicId)) {
                TopicImage next = image.peekTopic(topicId).orElse(null);
                if (next == null) {
                    return List.of();
                }
                load(next);
            }
            int partition = topic.relocations().partitionOf(storedAs);
            Relocation moved = partition < 0 ? null : topic.relocations().get(partition);
            if (partition < 0 || (moved != null && offset < moved.viewFrom(storedAs))) {
                return List.of();
            }
            return topic.hasMoved(partition) ? ofViews : all;
        }

        private void load(TopicImage next) {
            topic = next;
            String name = topic.name();
            ofViews.clear();
            prefixLengths.stream()
                    .filter(length -> length <= name.length())
                    .mapToObj(length -> name.substring(0, length))
                    .filter(prefixes::contains)
                    .forEach(prefix -> ofViews.add(ofView(prefix)));
            all.clear();
            all.addAll(ofViews);
            if (topic.partitionCount() > NARROW_PARTITIONS) {
                all.add(ofTopic(topic.id()));
            }
            scanned.forEach((key, selects) -> {
                if (selects.test(topic)) {
                    all.add(key);
                }
            });
        }
    }
}
