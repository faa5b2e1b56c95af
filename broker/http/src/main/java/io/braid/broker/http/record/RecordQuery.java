package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.Query;
import io.braid.broker.http.api.Refusal;
import io.braid.image.TopicImage;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * What somebody wants to read. Immutable.
 *
 * @param tag for the positions in the response
 * @param limit records
 * @param maxBytes that are read from the logs for it
 * @param maxValue bytes of a key, a value or a header's value that are shown
 */
record RecordQuery(
        Set<Integer> partitions,
        Start start,
        TopicTag tag,
        RecordFilter filter,
        ValueFormat format,
        int limit,
        int maxBytes,
        int maxValue) {
    /** Of all that read or follow. */
    static final Set<String> PARAMETERS =
            Set.of("partition", "from", "key", "value", "header", "as", "limit", "maxBytes", "maxValue", "lastEventId");

    /** Partitions that are read together. */
    static final int MAX_PARTITIONS = HttpLimits.MAX_READ_PARTITIONS;

    private static final int MAX_LIMIT = HttpLimits.MAX_PAGE_ELEMENTS;
    private static final int USUAL_BYTES = 16 << 20;
    private static final int MOST_BYTES = HttpLimits.MAX_SCAN_BYTES;
    private static final int USUAL_VALUE = 16 << 10;
    private static final int MOST_VALUE = 1 << 20;
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

    /** Where to begin. */
    enum Place {
        EARLIEST,
        LATEST,
        /** At an offset of the only partition. */
        OFFSET,
        /** At the first record of a time. */
        TIME,
        /** So many records before the end of each partition. */
        LAST,
        /** Where somebody was before. */
        POSITIONS
    }

    /**
     * Where to begin.
     *
     * @param number offset, milliseconds or records
     * @param positions for {@link Place#POSITIONS}
     */
    record Start(Place place, long number, Map<Integer, Long> positions) {
        static Start at(Place place, long number) {
            return new Start(place, number, Map.of());
        }
    }

    /**
     * Parses a query. A position in a deleted topic of the same name means the beginning of this topic.
     *
     * @param last the id of the last event that a reconnecting client received
     */
    static RecordQuery of(Query query, TopicImage topic, TopicTag tag, Optional<String> last) {
        Set<Integer> partitions = partitions(query, topic);
        String from = last.orElseGet(() -> query.text("from", "earliest"));
        Start start;
        if (tag.isStale(from)) {
            start = Start.at(Place.EARLIEST, 0);
        } else if (last.isPresent()) {
            start = new Start(Place.POSITIONS, 0, Positions.parse(TopicTag.strip(from)));
        } else {
            start = start(TopicTag.strip(from), partitions, topic);
        }
        int usual = start.place() == Place.LAST ? (int) start.number() : 100;
        return new RecordQuery(
                partitions,
                start,
                tag,
                RecordFilter.of(query),
                query.word("as", ValueFormat.AUTO),
                query.number("limit", usual, 1, MAX_LIMIT),
                query.number("maxBytes", USUAL_BYTES, 1, MOST_BYTES),
                query.number("maxValue", USUAL_VALUE, 0, MOST_VALUE));
    }

    private static Set<Integer> partitions(Query query, TopicImage topic) {
        int count = topic.partitionCount();
        String text = query.text("partition", "");
        Set<Integer> partitions = new TreeSet<>();
        if (text.isEmpty()) {
            if (count > MAX_PARTITIONS) {
                throw Refusal.invalid("topic " + topic.name() + " has " + count + " partitions: name up to "
                        + MAX_PARTITIONS + " of them, as partition=0-" + (MAX_PARTITIONS - 1) + " does");
            }
            IntStream.range(0, count).forEach(partitions::add);
            return partitions;
        }
        for (String part : text.split(",", -1)) {
            Matcher range = RANGE.matcher(part);
            if (!range.matches()) {
                throw Refusal.invalid("partition=" + text + " is neither a number nor a list such as 0,3,10-12");
            }
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            Cluster.checkPartition(last, topic);
            if (last - first >= MAX_PARTITIONS) {
                throw Refusal.invalid("partition=" + text + " names more than " + MAX_PARTITIONS);
            }
            IntStream.rangeClosed(first, last).forEach(partitions::add);
        }
        if (partitions.isEmpty() || partitions.size() > MAX_PARTITIONS) {
            throw Refusal.invalid(
                    "partition=" + text + " names " + partitions.size() + " partitions, not 1 to " + MAX_PARTITIONS);
        }
        return partitions;
    }

    static Start start(String from, Collection<Integer> partitions, TopicImage topic) {
        if (from.equals("earliest")) {
            return Start.at(Place.EARLIEST, 0);
        }
        if (from.equals("latest")) {
            return Start.at(Place.LATEST, 0);
        }
        if (from.startsWith("time:")) {
            return Start.at(Place.TIME, Query.searchTime(from.substring("time:".length())));
        }
        if (from.matches("last:[0-9]{1,4}")) {
            int records = Integer.parseInt(from.substring("last:".length()));
            if (records >= 1 && records <= MAX_LIMIT) {
                return Start.at(Place.LAST, records);
            }
        }
        if (from.matches("[0-9]{1,18}")) {
            if (partitions.size() > 1) {
                throw Refusal.invalid("from=" + from + " is an offset in one partition, and topic " + topic.name()
                        + " has several: say which with partition=");
            }
            return Start.at(Place.OFFSET, Long.parseLong(from));
        }
        if (Positions.isPositions(from)) {
            return new Start(Place.POSITIONS, 0, Positions.parse(from));
        }
        throw Refusal.invalid("from=" + from + " is none of earliest, latest, an offset, time:2026-12-31T23:59:59Z,"
                + " time:MILLISECONDS, last:1 to last:" + MAX_LIMIT + ", or positions such as 0:17,3:5");
    }
}
