package io.braid.image;

import io.braid.image.collection.TopicHashes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Looks up topics in all files of a {@link TopicTable}, which share one {@link TopicCache}. Lookups return null for an unknown topic. Immutable. */
final class TopicFileSet {
    static final TopicFileSet NONE = new TopicFileSet(List.of());

    /** Largest first, because a lookup ends at the first match. None is empty. */
    final List<StoredTopics> parts;

    final int size;

    private final TopicCache cache;
    /** Marks the cache's entries for the names and ids that this set lacks. */
    private final int serial;

    TopicFileSet(List<StoredTopics> unsorted) {
        List<StoredTopics> sorted = new ArrayList<>(unsorted);
        sorted.removeIf(part -> part.size() == 0);
        sorted.sort(Comparator.comparingInt(part -> -part.size()));
        parts = List.copyOf(sorted);
        cache = parts.isEmpty() ? null : parts.get(0).file().cache;
        serial = parts.isEmpty() ? 0 : cache.nextSerial();
        int topics = 0;
        for (StoredTopics part : parts) {
            ImageBuilder.require(
                    part.file().cache.equals(cache),
                    "common cache for",
                    part.file().name());
            topics += part.size();
        }
        size = topics;
    }

    TopicFileSet with(StoredTopics added) {
        return new TopicFileSet(Stream.concat(parts.stream(), Stream.of(added)).toList());
    }

    /** Removes a topic, which must exist. Owners work as in {@code PageArray}. */
    TopicFileSet without(TopicImage topic, Object owner) {
        TopicRow row = find(topic.idMsb(), topic.idLsb());
        List<StoredTopics> rest = new ArrayList<>(parts);
        rest.replaceAll(part -> part.has(row) ? part.without(row, owner) : part);
        return new TopicFileSet(rest);
    }

    TopicImage get(String name) {
        if (size == 0) {
            return null;
        }
        int hash = TopicHashes.ofName(name);
        TopicImage cached = topic(cache.found.get(name, hash));
        return cached != null || isKnownAbsent(name, hash) ? cached : remember(find(name, hash), 0, 0, name);
    }

    TopicImage get(long idMsb, long idLsb) {
        if (size == 0) {
            return null;
        }
        TopicImage cached = topic(cache.found.get(idMsb, idLsb));
        return cached != null || isKnownAbsent(idMsb, idLsb) ? cached : remember(find(idMsb, idLsb), idMsb, idLsb, "");
    }

    /** Returns whether {@link #get(String)} would read no file. */
    boolean isCached(String name) {
        int hash = TopicHashes.ofName(name);
        return size == 0 || partOf(cache.found.get(name, hash)) != null || isKnownAbsent(name, hash);
    }

    boolean isCached(long idMsb, long idLsb) {
        return size == 0 || partOf(cache.found.get(idMsb, idLsb)) != null || isKnownAbsent(idMsb, idLsb);
    }

    /** Looks up a topic without using or filling the cache. */
    TopicImage read(long idMsb, long idLsb) {
        return topic(find(idMsb, idLsb));
    }

    /** Adds the topics whose names {@linkplain TopicHashes#collide collide} with this one. */
    void addColliding(String name, List<TopicImage> found) {
        int hash = TopicHashes.ofName(name);
        for (StoredTopics part : parts) {
            part.file().findByName(hash, row -> {
                if (part.has(row) && TopicHashes.collide(row.name(), name)) {
                    found.add(part.topic(row));
                }
                return false;
            });
        }
    }

    private boolean isKnownAbsent(String name, int hash) {
        TopicRow mark = cache.absent.get(name, hash);
        return (mark != null && mark.file() == serial) || !TopicHashes.isStorable(name);
    }

    private boolean isKnownAbsent(long idMsb, long idLsb) {
        TopicRow mark = cache.absent.get(idMsb, idLsb);
        return mark != null && mark.file() == serial;
    }

    /** Caches the result of a lookup. No topic has the id 0 or an empty name, so these stand for the key that was not used. */
    private TopicImage remember(TopicRow row, long idMsb, long idLsb, String name) {
        if (row == null) {
            cache.absent.put(new TopicRow(serial, 0, 0, idMsb, idLsb, name));
        } else {
            cache.found.put(row);
        }
        return topic(row);
    }

    void onRead() {
        if (size > 0) {
            cache.onFileRead.run();
        }
    }

    private TopicRow find(String name, int hash) {
        onRead();
        TopicRow row = null;
        for (int i = 0; row == null && i < parts.size(); i++) {
            StoredTopics part = parts.get(i);
            row = part.file().findByName(hash, candidate -> candidate.name().equals(name) && part.has(candidate));
        }
        return row;
    }

    private TopicRow find(long idMsb, long idLsb) {
        onRead();
        TopicRow row = null;
        for (int i = 0; row == null && i < parts.size(); i++) {
            row = parts.get(i).find(idMsb, idLsb);
        }
        return row;
    }

    private TopicImage topic(TopicRow row) {
        StoredTopics part = partOf(row);
        return part == null ? null : part.topic(row);
    }

    private StoredTopics partOf(TopicRow row) {
        for (int i = 0; row != null && i < parts.size(); i++) {
            if (parts.get(i).has(row)) {
                return parts.get(i);
            }
        }
        return null;
    }
}
