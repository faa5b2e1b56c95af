package io.braid.cli.consume;

import io.braid.broker.operations.KeyIndexState;
import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.connection.BrokerRegistry;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.DetailRequests;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.settings.KafkaSettings;
import io.braid.cli.units.TimeArgument;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.ShareConsumer;
import io.braid.client.consumer.ShareConsumerBuilder;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.IsolationLevel;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = {
            "Print the records of topics, unmodified and each followed by a newline. On a terminal, data with a"
                    + " schema is printed as JSON.",
            "By default, reads all partitions from the latest offset until you stop it, and neither joins a"
                    + " group nor commits offsets.",
            "A TIME is 2026-01-31T10:00:00Z, a local time or date such as 2026-01-31T10:00, an age such as 15m or 7d,"
                    + " or epoch seconds or milliseconds."
        })
public final class ConsumeCommand extends ClientCommand {

    private static final int MAX_POLL_RECORDS = 10_000;
    /** A group seeks back in the partitions that its last poll leaves unprinted, and a resume point has room for few of them. */
    private static final int LIMITED_POLL_RECORDS = 1_000;

    private static final int MAX_SHARE_PREFETCH = 500;
    private static final int API_TIMEOUT_MS = 15_000;
    /** The fetch wait, kept short because requests for the next chunk of partitions queue behind the last fetch. */
    private static final int MAX_WAIT_MS = 50;

    /** The mutually exclusive start options. */
    static final class Start {
        @Option(names = "--from-beginning", description = "Start at the first record. Same as --offset earliest.")
        private boolean fromBeginning;

        @Option(
                names = {"-o", "--offset"},
                paramLabel = "OFFSET",
                description =
                        "Where to start in each partition: an offset, -N for the last N records, earliest or latest.")
        private StartOffset offset;

        @Option(
                names = "--from-time",
                paramLabel = "TIME",
                converter = TimeArgument.class,
                description = "Start at the first record of each partition whose timestamp is at or after TIME.")
        private Long fromMs;

        Optional<StartOffset> offset() {
            return fromBeginning ? Optional.of(StartOffset.EARLIEST) : Optional.ofNullable(offset);
        }
    }

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "The topic names.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Read all existing topics whose names start with TEXT, except views and internal topics.")
    private Optional<String> prefix = Optional.empty();

    @ArgGroup(exclusive = true)
    private Start start = new Start();

    @Option(
            names = "--until-time",
            paramLabel = "TIME",
            converter = TimeArgument.class,
            description = "Stop before the first record of each partition whose timestamp is at or after TIME. Implies"
                    + " --exit-at-end, and --from-beginning unless you choose another start.")
    private Long untilMs;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Join this consumer group, resume at its offsets, and commit the printed records."
                    + " --from-beginning applies to partitions without a committed offset.")
    private Optional<String> group = Optional.empty();

    @Option(
            names = "--share-group",
            paramLabel = "GROUP",
            description =
                    "Join this share group, and accept each record after printing it. A new group starts at the earliest record by default; see braid queues.")
    private Optional<String> shareGroup = Optional.empty();

    @Option(
            names = {"--isolation", "--isolation-level"},
            paramLabel = "LEVEL",
            description =
                    "read_uncommitted also prints the records of open and aborted transactions. Default: read_committed.")
    private Optional<String> isolation = Optional.empty();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            split = ",",
            description = "Comma-separated partitions to read. Default: all.")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = {"-n", "-c", "--max"},
            paramLabel = "N",
            description = "Exit after N records.")
    private Optional<Long> max = Optional.empty();

    @Option(
            names = {"-e", "--exit-at-end"},
            description = "Exit after reading the records that existed when the command started.")
    private boolean exitAtEnd;

    @Option(
            names = "--where",
            paramLabel = "EXPRESSION",
            description =
                    "Print only the records whose decoded fields match a JMESPath condition, such as"
                            + " \"value.total > 100 && key == 'c1'\". Skipped records that cannot be evaluated are counted on standard error.")
    private Optional<String> where = Optional.empty();

    @Mixin
    private KeyOptions keys = new KeyOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Override
    protected void run() {
        if (max.isPresent() && max.get() < 1) {
            throw CliException.usage("--max must be at least 1");
        }
        if (topics.isEmpty() == prefix.isEmpty()) {
            throw CliException.usage("pass either topic names or --prefix; see braid consume --help");
        }
        try (BrokerRegistry builtIn = new BrokerRegistry(options)) {
            shareGroup.ifPresentOrElse(id -> readShared(id, builtIn), () -> read(builtIn));
        }
    }

    private void read(BrokerRegistry builtIn) {
        ReadRange range = range();
        if (group.isPresent()) {
            checkGroup(group.get(), range);
        }
        RecordOutput records = openOutput(builtIn);
        Optional<WhereFilter> filter = where.map(
                text -> new WhereFilter(text, registry.filterDecoder(options.settings(Map.of()), builtIn), console));
        filter.ifPresent(condition -> records.keepOnly(condition::matches));
        Map<String, String> settings = settings(range);
        ConsumerBuilder<byte[], byte[]> builder = consumer(options.reachable());
        options.warn(console, KafkaSettings.apply(settings, builder));
        boolean commits = builder.config().autoCommit();
        if (group.isPresent()) {
            builder.autoCommit(false); // an automatic commit would include records that were not printed
        }
        boolean bounded = exitAtEnd || untilMs != null;
        try (ConsumerSource source = new ConsumerSource(builder);
                Progress progress = Progress.ofWork(console, "partitions scanned")) {
            PartitionList selected =
                    PartitionList.of(source, prefix.map(this::topicsWith).orElse(topics), partitions);
            if (group.isPresent()) {
                new GroupReader(source, records, commits).read(selected, range, bounded);
                return;
            }
            if (keys.key().isPresent() || keys.header().isPresent()) {
                KeyQuery history = keys.query(selected.topics().get(0)).orElseThrow();
                records.keepOnly(keys.filter());
                if (usesIndex(selected, range, builder.config().isolation(), () -> source.hasHeaderOf(history))) {
                    int partition = partitions.isEmpty() ? KeyQuery.ALL_PARTITIONS : partitions.get(0);
                    Optional<Cursor> rest =
                            new KeyHistoryReader(source, records, history.inPartition(partition)).read(range, bounded);
                    if (rest.isEmpty()) {
                        return;
                    }
                    Map<Integer, Long> unread = rest.get().offsets();
                    records.keepOnly(record -> record.offset() >= unread.getOrDefault(record.partition(), 0L));
                    range = new ReadRange(StartOffset.EARLIEST, OptionalLong.empty(), range.untilMs());
                }
            }
            TopicReader reader = new TopicReader(source, records, progress);
            // With the property group.id, a scan would start at the group's offsets instead of the requested start.
            Optional<String> scanAddress = settings.containsKey(ConsumerConfig.GROUP_ID_CONFIG)
                    ? Optional.empty()
                    : source.scanAddress(selected);
            if (scanAddress.isPresent()) {
                ConsumerBuilder<byte[], byte[]> scanning = consumer(scanAddress.get());
                KafkaSettings.apply(settings, scanning);
                new ScanReader(scanning, records, reader).read(selected, range, bounded);
            } else {
                reader.assign(selected, range);
                reader.read(bounded);
            }
        } finally {
            filter.ifPresent(WhereFilter::reportTotal);
        }
    }

    /**
     * Returns whether the key index can serve the read, which otherwise filters all records.
     *
     * @throws CliException if only the index could serve it
     */
    private boolean usesIndex(
            PartitionList selected, ReadRange range, IsolationLevel level, BooleanSupplier hasHeader) {
        boolean indexable = !selected.hasSeveralTopics()
                && partitions.size() <= 1
                && range.start().kind() != StartOffset.Kind.ABSOLUTE
                && level == IsolationLevel.READ_COMMITTED;
        String topic = selected.topics().get(0);
        KeyIndexState index = indexable ? indexState(topic) : KeyIndexState.UNKNOWN;
        OptionalInt percent = index.percent();
        boolean ready = index.isReady() && hasHeader.getAsBoolean();
        if (!ready && range.start().kind() == StartOffset.Kind.FROM_END) {
            String cause = !indexable
                    ? "pass one topic and at most one --partition, and use read_committed"
                    : index.isReady()
                            ? "add the header to key.index.headers of " + topic
                            : percent.isPresent()
                                    ? "the index of " + topic + " is " + percent.getAsInt()
                                            + "% complete, so retry later"
                                    : "set key.index=true for " + topic + ", and check that its leaders are available";
            throw CliException.failed(
                    "--offset -" + range.start().value() + " with a key or header needs the key index; " + cause);
        }
        return ready;
    }

    private KeyIndexState indexState(String topic) {
        try (DetailRequests requests = new DetailRequests(console, options)) {
            return requests.keyIndex(topic).join();
        }
    }

    private RecordOutput openOutput(BrokerRegistry builtIn) {
        RecordPrinter printer = output.printer(console, json(), registry.decoder(options.settings(Map.of()), builtIn));
        return new RecordOutput(console, printer, max.orElse(Long.MAX_VALUE));
    }

    private void readShared(String id, BrokerRegistry builtIn) {
        checkShareGroup(id);
        Map<String, String> settings = options.settings(Map.of());
        RecordOutput records = openOutput(builtIn);
        registry.removeUsed(settings);
        String bootstrap = options.reachable();
        ShareConsumerBuilder<byte[], byte[]> builder = ShareConsumer.builder(
                        bootstrap, Deserializer.bytes(), Deserializer.bytes())
                .group(id)
                .maxPrefetchRecords((int) Math.min(MAX_SHARE_PREFETCH, records.left() - 1))
                .client(options::setUp);
        options.warn(console, KafkaSettings.apply(settings, builder));
        List<String> names = prefix.map(this::topicsWith).orElseGet(() -> existingTopics(bootstrap));
        new ShareGroupReader(builder.build(), records).read(names);
    }

    /** Fails if a topic does not exist, because a share consumer would wait for it. */
    private List<String> existingTopics(String bootstrap) {
        try (ConsumerSource source =
                new ConsumerSource(Consumer.builder(bootstrap, Deserializer.bytes(), Deserializer.bytes())
                        .client(options::setUp))) {
            return PartitionList.of(source, topics, List.of(0)).topics();
        }
    }

    private void checkShareGroup(String id) {
        if (id.isBlank()) {
            throw CliException.usage("--share-group must not be empty");
        }
        String reset = "to choose where the group starts, run braid queues reset first";
        String noEnd = "a queue has no end, so use --max";
        rejectForShareGroup(group.isPresent(), "--group", "choose one type of group");
        rejectForShareGroup(!partitions.isEmpty(), "--partition", "the group assigns the partitions");
        rejectForShareGroup(keys.key().isPresent(), "--key", "the group would lose the records of other keys");
        rejectForShareGroup(keys.header().isPresent(), "--header", "the group would lose the other records");
        rejectForShareGroup(where.isPresent(), "--where", "the group would lose the other records");
        rejectForShareGroup(start.fromBeginning, "--from-beginning", reset);
        rejectForShareGroup(start.offset != null, "--offset", reset);
        rejectForShareGroup(start.fromMs != null, "--from-time", reset);
        rejectForShareGroup(untilMs != null, "--until-time", noEnd);
        rejectForShareGroup(exitAtEnd, "--exit-at-end", noEnd);
        rejectForShareGroup(
                isolation.isPresent(), "--isolation", "set share.isolation.level with braid queues configure");
    }

    private static void rejectForShareGroup(boolean given, String option, String advice) {
        if (given) {
            throw CliException.usage(option + " cannot be combined with --share-group; " + advice);
        }
    }

    private ReadRange range() {
        if (start.fromMs != null && untilMs != null && start.fromMs >= untilMs) {
            throw CliException.usage("--from-time must be before --until-time");
        }
        // With a start time, the offset applies to partitions that have no record since then.
        StartOffset usual = untilMs != null && start.fromMs == null ? StartOffset.EARLIEST : StartOffset.LATEST;
        return new ReadRange(start.offset().orElse(usual), optional(start.fromMs), optional(untilMs));
    }

    private static OptionalLong optional(Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private void checkGroup(String id, ReadRange range) {
        if (id.isBlank()) {
            throw CliException.usage("--group must not be empty");
        }
        rejectForGroup(!partitions.isEmpty(), "--partition", "assigns the partitions");
        rejectForGroup(keys.key().isPresent(), "--key", "would skip the records of other keys");
        rejectForGroup(keys.header().isPresent(), "--header", "would skip the other records");
        rejectForGroup(where.isPresent(), "--where", "would skip the other records");
        if (range.needsStartLookup()) {
            throw CliException.usage("a group resumes at its committed offsets; to start at another offset or time,"
                    + " run braid groups reset first");
        }
    }

    private static void rejectForGroup(boolean given, String option, String reason) {
        if (given) {
            throw CliException.usage(option + " cannot be combined with --group, which " + reason);
        }
    }

    private List<String> topicsWith(String text) {
        List<String> names = new ArrayList<>();
        try (TopicCatalog catalog = TopicCatalog.openPaged(options)) {
            catalog.list(text, topic -> {
                if (!topic.internal() && topic.viewOf().isEmpty()) {
                    names.add(topic.name());
                }
            });
        }
        if (names.isEmpty()) {
            throw CliException.failed("no topic starts with " + text + "; see braid topics list");
        }
        return names;
    }

    private Map<String, String> settings(ReadRange range) {
        Map<String, String> settings = options.settings(Map.of(
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                group.isPresent() ? "latest" : "none",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                group.isPresent(),
                ConsumerConfig.MAX_POLL_RECORDS_CONFIG,
                group.isPresent() && max.isPresent() ? LIMITED_POLL_RECORDS : MAX_POLL_RECORDS,
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                MAX_WAIT_MS,
                ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
                API_TIMEOUT_MS));
        registry.removeUsed(settings);
        isolation.ifPresent(level -> settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolationLevel(level)));
        group.ifPresent(id -> settings.put(ConsumerConfig.GROUP_ID_CONFIG, id));
        if (group.isPresent() && (start.offset().isPresent() || untilMs != null)) {
            settings.put(
                    ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                    range.start().equals(StartOffset.EARLIEST) ? "earliest" : "latest");
        }
        return settings;
    }

    private ConsumerBuilder<byte[], byte[]> consumer(String bootstrap) {
        return Consumer.builder(bootstrap, Deserializer.bytes(), Deserializer.bytes())
                .scanThreshold(ConsumerSource.SCAN_THRESHOLD)
                .client(options::setUp);
    }

    private static String isolationLevel(String text) {
        String level = text.toLowerCase(Locale.ROOT).replace('-', '_');
        if (!level.matches("read_(un)?committed")) {
            throw CliException.usage("--isolation must be read_committed or read_uncommitted, not " + text);
        }
        return level;
    }
}
