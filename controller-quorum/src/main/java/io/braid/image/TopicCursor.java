package io.braid.image;

import io.braid.image.collection.TopicHashes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;

/** Reads topics in name order without allocating. Starts before the first topic. Owned by one thread. */
abstract class TopicCursor {
    /** In Latin-1. */
    byte[] name = new byte[TopicHashes.MAX_NAME_LENGTH];

    int nameLength;
    long idMsb;
    long idLsb;
    TopicImage shape;

    /** Moves to the next topic, or returns false if there is none. */
    abstract boolean next();

    final String name() {
        return new String(name, 0, nameLength, StandardCharsets.ISO_8859_1);
    }

    final TopicImage topic() {
        return shape.withIdentity(idMsb, idLsb, name());
    }

    final int compareName(TopicCursor other) {
        return Arrays.compareUnsigned(name, 0, nameLength, other.name, 0, other.nameLength);
    }

    /** Compares as {@link String#compareTo} does. */
    final int compareName(String other) {
        for (int i = 0, shared = Math.min(nameLength, other.length()); i < shared; i++) {
            int order = (name[i] & 0xFF) - other.charAt(i);
            if (order != 0) {
                return order;
            }
        }
        return nameLength - other.length();
    }

    /** Returns a cursor over the topics of all parts, starting at the name {@code first}. */
    static TopicCursor merging(List<? extends SortedTopics> parts, String first) {
        List<TopicCursor> cursors = parts.stream()
                .map(part -> part.cursor(part.rowsBefore(first), part.rows()))
                .toList();
        return cursors.size() == 1 ? cursors.get(0) : new Merging(cursors);
    }

    private static final class Merging extends TopicCursor {
        private final PriorityQueue<TopicCursor> waiting = new PriorityQueue<>(TopicCursor::compareName);
        private TopicCursor current;

        Merging(List<TopicCursor> cursors) {
            cursors.stream().filter(TopicCursor::next).forEach(waiting::add);
        }

        @Override
        boolean next() {
            if (current == null || !current.next()) {
                current = waiting.poll();
            } else if (!waiting.isEmpty() && waiting.peek().compareName(current) < 0) {
                waiting.add(current);
                current = waiting.poll();
            }
            if (current == null) {
                return false;
            }
            name = current.name;
            nameLength = current.nameLength;
            idMsb = current.idMsb;
            idLsb = current.idLsb;
            shape = current.shape;
            return true;
        }
    }
}
