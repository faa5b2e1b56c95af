package io.braid.broker.shard.retention;

import io.braid.broker.pattern.ScanPattern;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * The patterns and narrow topics that clients scan. The metadata stores them, so that every leader marks their expired records
 * while their readers are stopped. They are the keys of one hidden config resource, whose values are the day of the last scan. Pure.
 */
final class ScannedSelections {
    static final String PATTERN = "pattern ";
    static final String TOPIC = "topic ";
    static final int MAX = 256;

    /** The days without a scan after which a selection makes room for another. */
    static final int IDLE_DAYS = 30;

    private static final String NAME = "scanned";

    private ScannedSelections() {}

    static Map<String, String> in(ClusterImage image) {
        return image.config(ConfigResourceType.SCANNED_SELECTIONS, NAME);
    }

    static Predicate<TopicImage> parse(String selection) {
        if (selection.startsWith(TOPIC)) {
            Uuid id = Uuid.fromString(selection.substring(TOPIC.length()));
            return topic -> topic.id().equals(id);
        }
        Optional<ScanPattern> pattern = ScanPattern.of(selection.substring(PATTERN.length()));
        return topic -> pattern.isPresent() && pattern.get().matches(topic.name());
    }

    /** Returns whether a selection is stored, or {@link #store} can add it to the recently scanned ones. */
    static boolean hasRoomFor(String selection, ClusterImage image, Collection<String> scanned, long day) {
        Map<String, String> stored = in(image);
        if (stored.containsKey(selection)) {
            return true;
        }
        long othersInUse = stored.entrySet().stream()
                .filter(one -> !scanned.contains(one.getKey()) && day - Long.parseLong(one.getValue()) <= IDLE_DAYS)
                .count();
        return othersInUse + scanned.size() < MAX;
    }

    /**
     * Returns the command that stores recently scanned selections, if any has changed.
     *
     * @param rejected receives the selections that do not fit
     */
    static Optional<Command> store(
            ClusterImage image, Collection<String> scanned, long day, Consumer<String> rejected) {
        Map<String, Long> days = new TreeMap<>();
        in(image).forEach((selection, last) -> days.put(selection, Long.valueOf(last)));
        List<Operation> operations = new ArrayList<>();
        for (String selection : scanned) {
            if (!days.containsKey(selection) && days.size() >= MAX) {
                Optional<String> idle = days.entrySet().stream()
                        .filter(one -> day - one.getValue() > IDLE_DAYS && !scanned.contains(one.getKey()))
                        .min(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey);
                if (idle.isEmpty()) {
                    rejected.accept(selection);
                    continue;
                }
                days.remove(idle.get());
                operations.add(Operation.delete(idle.get()));
            }
            if (days.getOrDefault(selection, -1L) < day) {
                days.put(selection, day);
                operations.add(Operation.set(selection, Long.toString(day)));
            }
        }
        return operations.isEmpty()
                ? Optional.empty()
                : Optional.of(new Command.AlterConfigs(
                        List.of(new ConfigChange(ConfigResourceType.SCANNED_SELECTIONS, NAME, false, operations)),
                        false));
    }
}
