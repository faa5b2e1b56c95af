package io.braid.client.producer;

import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.TopicRoute;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;

/**
 * The routes and sequence numbers of one-partition topics, at about 45 bytes each plus the name, and without an object
 * per topic. An <em>entry</em> is the position of a topic in the pages. Guarded by the producer's lock.
 */
final class PackedTopics {
    static final int NO_ENTRY = -1;

    private static final int PAGE_BYTES = 64 << 10;
    private static final int MIN_SLOTS = 16;

    // The layout of an entry. Topic names have at most 249 ASCII characters.
    private static final int ID = 0;
    private static final int SHARD = 16;
    private static final int SEQUENCE = 20;
    private static final int GENERATION = 24;
    private static final int FETCHED_S = 28;
    private static final int NAME_LENGTH = 32;
    private static final int NAME = 33;

    private final List<ByteBuffer> pages = new ArrayList<>();

    /** A hash table with linear probing. Each slot holds an entry plus 1, or 0. */
    private int[] slots = new int[MIN_SLOTS];

    private int size;

    /** A sequence number of another generation counts as 0. */
    private int generation;

    /** Returns whether {@link #put} can store the route. */
    static boolean accepts(TopicRoute route) {
        return route instanceof PlacedTopic && route.partitionCount() == 1;
    }

    long bytes() {
        return (long) pages.size() * PAGE_BYTES + (long) slots.length * Integer.BYTES;
    }

    /** Returns the topic's entry, or {@link #NO_ENTRY}. */
    int find(String name) {
        return slots[slotOf(name)] - 1;
    }

    /** Adds a topic, or replaces only its route. Returns its entry. */
    int put(TopicRoute route) {
        int entry = find(route.name());
        entry = entry == NO_ENTRY ? add(route.name()) : entry;
        page(entry)
                .putLong(at(entry, ID), route.id().getMostSignificantBits())
                .putLong(at(entry, ID + Long.BYTES), route.id().getLeastSignificantBits())
                .putInt(at(entry, SHARD), ((PlacedTopic) route).shardOf(0));
        return entry;
    }

    TopicRoute route(int entry, String name) {
        ByteBuffer page = page(entry);
        Uuid id = new Uuid(page.getLong(at(entry, ID)), page.getLong(at(entry, ID + Long.BYTES)));
        return PlacedTopic.inShard(name, id, page.getInt(at(entry, SHARD)));
    }

    int sequence(int entry) {
        return page(entry).getInt(at(entry, GENERATION)) == generation
                ? page(entry).getInt(at(entry, SEQUENCE))
                : 0;
    }

    void sequence(int entry, int next) {
        page(entry).putInt(at(entry, GENERATION), generation).putInt(at(entry, SEQUENCE), next);
    }

    /** Resets all sequence numbers to 0, in constant time. */
    void clearSequences() {
        generation++;
    }

    /** Returns when the route was last requested, in seconds. */
    int fetchedS(int entry) {
        return page(entry).getInt(at(entry, FETCHED_S));
    }

    void fetchedS(int entry, int nowS) {
        page(entry).putInt(at(entry, FETCHED_S), nowS);
    }

    /** Visits the routes from a position on, and returns the position at which later topics will follow. */
    int forEachFrom(int position, Consumer<TopicRoute> action) {
        return forEachEntry(position, entry -> action.accept(route(entry, name(entry))));
    }

    private int forEachEntry(int position, IntConsumer action) {
        int entry = position;
        for (int number = position / PAGE_BYTES; number < pages.size(); number++) {
            int start = number * PAGE_BYTES;
            for (entry = Math.max(entry, start);
                    entry < start + pages.get(number).position();
                    entry += NAME + nameLength(entry)) {
                action.accept(entry);
            }
        }
        return entry;
    }

    private String name(int entry) {
        ByteBuffer page = page(entry);
        return new String(
                page.array(), page.arrayOffset() + at(entry, NAME), nameLength(entry), StandardCharsets.US_ASCII);
    }

    private int add(String name) {
        if (++size > slots.length / 8 * 5) {
            grow();
        }
        if (pages.isEmpty() || pages.get(pages.size() - 1).remaining() < NAME + name.length()) {
            pages.add(ByteBuffer.allocate(PAGE_BYTES));
        }
        ByteBuffer page = pages.get(pages.size() - 1);
        int entry = Math.multiplyExact(pages.size() - 1, PAGE_BYTES) + page.position();
        page.position(at(entry, NAME_LENGTH)).put((byte) name.length()).put(name.getBytes(StandardCharsets.US_ASCII));
        slots[slotOf(name)] = entry + 1;
        return entry;
    }

    private void grow() {
        slots = new int[2 * slots.length];
        forEachEntry(0, entry -> {
            int slot = firstSlot(name(entry));
            while (slots[slot] != 0) {
                slot = nextSlot(slot);
            }
            slots[slot] = entry + 1;
        });
    }

    /** Returns the slot that holds the name, or the empty slot for it. */
    private int slotOf(String name) {
        int slot = firstSlot(name);
        while (slots[slot] != 0 && !hasName(slots[slot] - 1, name)) {
            slot = nextSlot(slot);
        }
        return slot;
    }

    private int firstSlot(String name) {
        long hash = 0;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash + name.charAt(i)) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> Long.numberOfLeadingZeros(slots.length - 1L));
    }

    private int nextSlot(int slot) {
        return (slot + 1) & (slots.length - 1);
    }

    private boolean hasName(int entry, String name) {
        byte[] bytes = page(entry).array();
        boolean same = nameLength(entry) == name.length();
        for (int i = name.length() - 1; same && i >= 0; i--) {
            same = bytes[at(entry, NAME + i)] == name.charAt(i);
        }
        return same;
    }

    private int nameLength(int entry) {
        return Byte.toUnsignedInt(page(entry).get(at(entry, NAME_LENGTH)));
    }

    private ByteBuffer page(int entry) {
        return pages.get(entry / PAGE_BYTES);
    }

    private static int at(int entry, int field) {
        return entry % PAGE_BYTES + field;
    }
}
