package io.braid.broker.http.record.read;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Query;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.RecordDisplay;
import io.braid.broker.http.record.format.RecordFilter;
import io.braid.broker.http.record.format.ValueFormat;
import io.braid.broker.reader.Fetched;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * The parameters of a request to read records. Immutable, except for the count in its filter, its epochs and its erasures.
 *
 * @param selection the partitions to read; a scan of an entire topic also selects those that are added later
 * @param tag the topic id for the positions in the response
 * @param limit the maximum number of records
 * @param maxBytes the maximum number of bytes to read from the logs
 * @param maxValue the size in bytes at which keys, values and header values are truncated
 * @param until the ends of the partitions or scanned shards from an earlier page, beyond which an open transaction causes no warning
 * @param startWarning see {@link StartWarnings}
 */
public record RecordQuery(
        RangeSet selection,
        Start start,
        TopicTag tag,
        CursorEpochs epochs,
        ErasureNotices erasures,
        RecordFilter filter,
        ValueFormat format,
        int limit,
        int maxBytes,
        int maxValue,
        Map<Integer, Long> until,
        Optional<ScanWarning> startWarning) {
    /** The query parameters of both paged reads and event streams. */
    public static final Set<String> PARAMETERS = Set.of(
            "partition",
            "from",
            "until",
            "key",
            "value",
            "header",
            RecordFilter.WHERE,
            RecordFilter.EXACT_KEY,
            "as",
            "limit",
            "maxBytes",
            "maxValue",
            "lastEventId",
            RecordDisplay.KEY_AS,
            RecordDisplay.PAYLOAD,
            RecordDecoder.PARAMETER);

    /** The limit for partitions that one read fetches by offset. A larger selection is scanned. */
    public static final int MAX_PARTITIONS = HttpLimits.MAX_READ_PARTITIONS;

    public static final String SELECT_FEWER =
            "select up to " + MAX_PARTITIONS + " partitions, for example with partition=0-" + (MAX_PARTITIONS - 1);

    private static final int MAX_LIMIT = HttpLimits.MAX_PAGE_ELEMENTS;
    private static final int DEFAULT_SCAN_BYTES = 16 << 20;
    private static final int MAX_SCAN_BYTES = HttpLimits.MAX_SCAN_BYTES;
    private static final int DEFAULT_VALUE_BYTES = 16 << 10;
    private static final int MAX_VALUE_BYTES = 1 << 20;
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

    /** The kind of start position. */
    public enum StartKind {
        EARLIEST,
        LATEST,
        /** At an offset of the only partition. */
        OFFSET,
        /** At the first record at or after a timestamp. */
        TIME,
        /** A number of records before the end of each partition. */
        LAST,
        /** At the positions that an earlier response returned. */
        POSITIONS,
        /** At the cursor that an earlier scan returned. */
        CURSOR,

        /** At the cursor that an earlier wide read through the key index returned. */
        KEY_CURSOR
    }

    /** The issuer of a start position. */
    public enum Origin {
        TOPIC,
        /** A client that has read nothing, and needs every record that was ever written. */
        BEGINNING,
        /** A read of a key's history, whose cursor omits the partitions that cannot have the key. */
        HISTORY,
        /** The source of a link. */
        SOURCE,
        /** A deleted topic of the same name, so the read starts at the beginning. */
        DELETED_TOPIC
    }

    /**
     * The start position of a read.
     *
     * @param number an offset, a timestamp or a record count, depending on the kind
     * @param cursor the client's cursor, which has no offsets unless the kind is one that an earlier response returned
     */
    public record Start(StartKind kind, long number, Cursor cursor, Origin origin) {
        static Start at(StartKind place, long number) {
            return new Start(place, number, Cursor.START, Origin.TOPIC);
        }

        Map<Integer, Long> positions() {
            return cursor.offsets();
        }

        public boolean fromSource() {
            return origin == Origin.SOURCE;
        }

        /** Returns the warnings for a read that starts at other offsets. A cursor omits offset 0. */
        public Set<ScanWarning> warningsAt(Map<Integer, Long> actual) {
            long omitted = origin == Origin.HISTORY || (positions().isEmpty() && origin != Origin.BEGINNING)
                    ? Long.MAX_VALUE
                    : 0;
            return actual.entrySet().stream()
                            .anyMatch(at -> positions().getOrDefault(at.getKey(), omitted) < at.getValue())
                    ? Set.of(ScanWarning.RECORDS_DELETED)
                    : Set.of();
        }

        /** Returns whether the client misses deleted records even at offset 0. */
        boolean resumes() {
            return origin == Origin.BEGINNING || (kind == StartKind.POSITIONS && !fromSource());
        }

        /** Returns whether a scan starts over instead of at this position. */
        public boolean repeatsInScan() {
            return fromSource()
                    || (kind != StartKind.CURSOR
                            && positions().values().stream().anyMatch(offset -> offset > 0));
        }

        private Start rewoundTo(Map<Integer, Long> offsets) {
            Map<Integer, Long> rewound = new TreeMap<>(positions());
            rewound.replaceAll(offsets::getOrDefault);
            return new Start(kind, number, cursor.at(rewound), origin);
        }

        /** Drops the source's epochs and its positions in shards, which have no meaning here. A scan thus starts over. */
        private Start ofSource() {
            Cursor restart = Cursor.atTime(cursor.fromMs());
            return new Start(kind, number, kind == StartKind.CURSOR ? restart : restart.at(positions()), Origin.SOURCE);
        }
    }

    /**
     * Parses a query. If the position refers to a deleted topic of the same name, the read starts at the beginning.
     *
     * @param last the id of the last event that a reconnecting client received
     * @param wholeValues whether values are truncated only on request
     */
    public static RecordQuery of(
            Call call, Cluster cluster, TopicImage topic, Optional<String> last, boolean wholeValues) {
        ClusterImage image = cluster.image();
        TopicTag tag = TopicTag.of(topic, image);
        return parse(
                call,
                selection(call.query(), topic),
                tag,
                topic.keyPlacement(),
                last,
                wholeValues,
                epochs -> new CursorEpochs(call.client(), cluster, topic, epochs),
                (key, mark) -> new ErasureNotices(topic, key, mark, image));
    }

    /** Rejects the parameters that are invalid for any topic, except for the partitions. */
    public static void checkWithoutTopic(Call call, Optional<String> last) {
        var unusedDisplay = RecordDisplay.of(call.query());
        var unusedQuery = parse(
                call,
                RangeSet.range(0, 1),
                new TopicTag("", Optional.empty(), false),
                KeyPlacement.unrestricted(1),
                last,
                true,
                epochs -> null,
                (key, mark) -> null);
    }

    private static RecordQuery parse(
            Call call,
            RangeSet partitions,
            TopicTag tag,
            KeyPlacement placement,
            Optional<String> last,
            boolean wholeValues,
            Function<Map<Integer, Integer>, CursorEpochs> checker,
            BiFunction<Optional<byte[]>, Long, ErasureNotices> notices) {
        Query query = call.query();
        RecordFilter filter = RecordFilter.of(query);
        String given = last.orElseGet(() -> query.text("from", "earliest"));
        CursorText.Form sent = CursorText.formOf(given);
        CursorText.Form form = sent == CursorText.Form.OTHER && last.isPresent() ? CursorText.Form.OFFSETS : sent;
        Cursor cursor = CursorText.parse(given, form, filter.exactKey());
        Supplier<Start> inTopic = () -> switch (form) {
            case HISTORY ->
                new Start(
                        partitions.size() > MAX_PARTITIONS ? StartKind.KEY_CURSOR : StartKind.POSITIONS,
                        0,
                        cursor.at(HistoryCursors.withWatched(
                                cursor.offsets(), placement, filter.exactKey().orElseThrow())),
                        Origin.HISTORY);
            case SCAN -> new Start(StartKind.CURSOR, 0, cursor, Origin.TOPIC);
            case KEY_SCAN -> new Start(StartKind.KEY_CURSOR, 0, cursor, Origin.TOPIC);
            case OFFSETS -> new Start(StartKind.POSITIONS, 0, cursor, Origin.TOPIC);
            case OTHER -> {
                Start named = named(call, TopicTag.strip(given), partitions);
                yield new Start(named.kind(), named.number(), cursor, named.origin());
            }
        };
        Start start = switch (tag.originOf(cursor)) {
            case DELETED_TOPIC -> new Start(StartKind.EARLIEST, 0, Cursor.START, Origin.DELETED_TOPIC);
            case SOURCE -> inTopic.get().ofSource();
            case TOPIC, BEGINNING, HISTORY -> inTopic.get();
        };
        int usual = start.kind() == StartKind.LAST ? (int) start.number() : 100;
        Optional<byte[]> storedKey =
                filter.exactKey().filter(key -> RecordDisplay.of(query).showsStoredKeys());
        return new RecordQuery(
                partitions,
                start,
                tag,
                checker.apply(start.cursor().epochs()),
                notices.apply(storedKey, knownErasure(start, form, cursor, given)),
                filter,
                query.enumValue("as", ValueFormat.AUTO),
                query.number("limit", usual, 1, MAX_LIMIT),
                query.number("maxBytes", DEFAULT_SCAN_BYTES, 1, MAX_SCAN_BYTES),
                wholeValues
                        ? query.number("maxValue", Fetched.MAX_BYTES, 0, Fetched.MAX_BYTES)
                        : query.number("maxValue", DEFAULT_VALUE_BYTES, 0, MAX_VALUE_BYTES),
                Positions.parse(query.text("until", "")),
                Optional.empty());
    }

    /** A history has its own check, offsets without a topic id are handwritten, and a mark of a link's source has no meaning here. */
    private static long knownErasure(Start start, CursorText.Form form, Cursor cursor, String text) {
        boolean resumes = form != CursorText.Form.HISTORY
                && form != CursorText.Form.OTHER
                && start.origin() != Origin.DELETED_TOPIC
                && !cursor.topicId().equals(Uuid.ZERO_UUID)
                && !cursor.isStart();
        return !resumes ? ErasureNotices.NOTHING_READ : start.fromSource() ? 0 : ErasureNotices.markIn(text);
    }

    /** Turns a position into the cursor or event id for the client. */
    String idOf(String position) {
        return erasures.appendTo(tag.appendTo(position));
    }

    /** Returns this query as the continuation of a stream. */
    public RecordQuery continuing(RecordQuery earlier) {
        return new RecordQuery(
                selection,
                start,
                tag,
                epochs,
                earlier.erasures,
                filter,
                format,
                limit,
                maxBytes,
                maxValue,
                until,
                startWarning);
    }

    RecordQuery withStartWarning(ScanWarning warning) {
        return new RecordQuery(
                selection,
                start,
                tag,
                epochs,
                erasures,
                filter,
                format,
                limit,
                maxBytes,
                maxValue,
                until,
                Optional.of(warning));
    }

    public RecordQuery inPartition(int partition) {
        Start narrow = start.origin() == Origin.HISTORY
                ? new Start(StartKind.POSITIONS, 0, start.cursor(), Origin.HISTORY)
                : start;
        return with(RangeSet.range(partition, partition + 1), narrow, epochs);
    }

    private RecordQuery with(RangeSet partitions, Start from, CursorEpochs checked) {
        return new RecordQuery(
                partitions,
                from,
                tag,
                checked,
                erasures,
                filter,
                format,
                limit,
                maxBytes,
                maxValue,
                until,
                startWarning);
    }

    /** Returns the offsets in the client's cursor. Unless the read scans, each selected partition has one. */
    public Map<Integer, Long> offsets() {
        Map<Integer, Long> given = start.positions();
        if (scans()
                || (given.size() == selection.size() && given.keySet().stream().allMatch(selection::contains))) {
            return given;
        }
        Map<Integer, Long> offsets = new TreeMap<>();
        selection.stream().forEach(partition -> offsets.put(partition, given.getOrDefault(partition, 0L)));
        return offsets;
    }

    /** Runs a read with this query, whose start moves back if a log was truncated. See {@link CursorEpochs#read}. */
    public <T> CompletableFuture<T> checked(Function<RecordQuery, CompletableFuture<T>> read) {
        return epochs.read(
                offsets(),
                common -> read.apply(epochs.truncated() ? with(selection, start.rewoundTo(common), epochs) : this));
    }

    /** Returns whether a query is short enough to parse on the event loop. */
    public static boolean isShort(Query query) {
        return query.text("partition", "").length() < 256
                && query.text("from", "").length() + query.text("until", "").length() < 1024
                && RecordFilter.expression(query).isEmpty();
    }

    /** Returns whether the read scans shards instead of fetching partitions. */
    public boolean scans() {
        return selection.size() > MAX_PARTITIONS
                || start.kind() == StartKind.CURSOR
                || start.kind() == StartKind.KEY_CURSOR;
    }

    /** Lists the partitions of a read that does not scan. */
    public List<Integer> partitions() {
        return selection.stream().boxed().toList();
    }

    private static RangeSet selection(Query query, TopicImage topic) {
        int count = topic.partitionCount();
        String text = query.text("partition", "");
        if (text.isEmpty()) {
            return RangeSet.range(0, count > MAX_PARTITIONS ? Integer.MAX_VALUE : count);
        }
        RangeSet partitions = RangeSet.EMPTY;
        for (String part : text.split(",", -1)) {
            Matcher range = RANGE.matcher(part);
            if (!range.matches()) {
                throw HttpError.invalid("partition=" + text + " is neither a number nor a list such as 0,3,10-12");
            }
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            Cluster.checkPartition(last, topic);
            partitions = partitions.union(RangeSet.range(first, last + 1));
        }
        if (partitions.isEmpty()) {
            throw HttpError.invalid(
                    "partition=" + text + " selects 0 partitions; put the lower number of a range first");
        }
        return partitions;
    }

    private static Start named(Call call, String from, RangeSet partitions) {
        if (from.equals("earliest")) {
            return Start.at(StartKind.EARLIEST, 0);
        }
        if (from.equals("beginning")) {
            return new Start(StartKind.EARLIEST, 0, Cursor.START, Origin.BEGINNING);
        }
        if (from.equals("latest")) {
            return Start.at(StartKind.LATEST, 0);
        }
        if (from.startsWith("time:")) {
            long nowMs = call.client().runtime().wallMs();
            return Start.at(StartKind.TIME, Query.searchTime(from.substring("time:".length()), nowMs));
        }
        if (from.matches("last:[0-9]{1,4}")) {
            int records = Integer.parseInt(from.substring("last:".length()));
            if (records >= 1 && records <= MAX_LIMIT) {
                return Start.at(StartKind.LAST, records);
            }
        }
        if (from.matches("[0-9]{1,18}")) {
            if (partitions.size() > 1) {
                throw HttpError.invalid("from=" + from + " is an offset in a single partition, but topic "
                        + call.path("topic") + " has several; select one with partition=");
            }
            return Start.at(StartKind.OFFSET, Long.parseLong(from));
        }
        throw HttpError.invalid("invalid from=" + from
                + "; use earliest, beginning, latest, an offset, time:2026-12-31T23:59:59Z, time:MILLISECONDS, time:15m, last:1 to last:"
                + MAX_LIMIT + ", or positions such as 0:17,3:5");
    }
}
