package io.braid.broker.http.record;

import io.braid.broker.access.Caller;
import io.braid.broker.http.EventStream;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Query;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.RecordDisplay;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.http.record.read.CheckedFeed;
import io.braid.broker.http.record.read.CheckedFeed.Opened;
import io.braid.broker.http.record.read.EventChunk;
import io.braid.broker.http.record.read.EventFeed;
import io.braid.broker.http.record.read.KeyFilters;
import io.braid.broker.http.record.read.PartitionFeed;
import io.braid.broker.http.record.read.RecordEventStream;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.RecordReading;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.http.record.read.ScanWarning;
import io.braid.broker.http.record.read.StartWarnings;
import io.braid.broker.http.record.scan.ScanFeed;
import io.braid.broker.http.record.scan.ScanSource;
import io.braid.broker.reader.SharedReader;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Opens the event streams of records. Thread-safe.
 *
 * @param readings limits the starts of scans
 * @param forApplications whether streams wait for missing topics, have whole values, explain their end, and report the
 *     positions after other keys' records only with heartbeats
 */
record RecordEventStreams(
        Cluster cluster,
        RecordSchemas schemas,
        SharedReader reader,
        ConcurrencyLimiter readings,
        boolean forApplications) {
    private static final String RETRY = "retry: 1000\n";
    /** The position before the first record of every partition. */
    private static final String BEGINNING = "0:0";

    private static final List<String> FORMAT_PARAMETERS =
            List.of("key", "value", "header", RecordDisplay.KEY_AS, RecordDisplay.PAYLOAD);

    /** Runs on an HTTP thread. */
    CompletableFuture<Response> open(Call call) {
        String name = call.path("topic");
        Optional<String> last = call.lastEventId();
        Optional<TopicImage> topic = cluster.topic(call, name);
        if (topic.isPresent()) {
            return follow(call, topic.get(), last).thenApply(Response::events);
        }
        if (!forApplications || !Topic.isValid(name)) {
            throw Cluster.missing(name);
        }
        cluster.authorize(call, AclOperation.READ, name);
        RecordQuery.checkWithoutTopic(call, last);
        return CompletableFuture.completedFuture(Response.events(stream -> awaitTopic(call, stream, last)));
    }

    private void awaitTopic(Call call, EventStream stream, Optional<String> last) {
        // All records of a future topic are new, even if it is created while the client reconnects.
        String from = call.query().text("from", "");
        boolean atEnd = last.isEmpty() && (from.equals("latest") || from.startsWith("last:"));
        CompletableFuture<TopicImage> created = reader.awaitTopic(call.path("topic"));
        var unusedId = stream.send((RETRY + (atEnd ? "id: " + BEGINNING + "\n" : "")).getBytes(StandardCharsets.UTF_8));
        var unusedWarning =
                stream.send(EventChunk.withoutId("warnings", ScanWarning.fields(Set.of(ScanWarning.TOPIC_MISSING))));
        Runnable heartbeat = () -> {
            try {
                cluster.authorize(call, AclOperation.READ, call.path("topic"));
                var unused = stream.send(EventChunk.HEARTBEAT.getBytes(StandardCharsets.UTF_8));
            } catch (HttpError e) {
                created.completeExceptionally(e);
            }
        };
        int intervalMs = EventFeed.HEARTBEAT_MS;
        Future<?> heartbeats = call.client()
                .eventLoop()
                .scheduleWithFixedDelay(heartbeat, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
        stream.onClose(() -> created.cancel(false));
        var unused = created.thenComposeAsync(
                        topic -> follow(call, topic, atEnd ? Optional.of(BEGINNING) : last),
                        call.client().executor())
                .whenCompleteAsync(
                        (start, failure) -> {
                            heartbeats.cancel(false);
                            if (failure == null) {
                                start.accept(stream);
                            } else if (!stream.closed()) {
                                RecordEventStream.end(stream, failure, true);
                            }
                        },
                        call.client().eventLoop());
    }

    private CompletableFuture<Consumer<EventStream>> follow(Call call, TopicImage topic, Optional<String> last) {
        Caller caller = call.caller();
        authorize(caller, topic);
        RecordSource source = new RecordSource(call.client(), topic);
        RecordDecoder decoder = RecordDecoder.of(call, schemas);
        RecordQuery given = RecordQuery.of(call, cluster, topic, last, forApplications);
        boolean all = call.query().text("partition", "").isEmpty();
        OptionalInt home = forApplications && all
                ? new KeyFilters(call, cluster, source, given, decoder).home()
                : OptionalInt.empty();
        UnaryOperator<RecordQuery> confined = any -> home.isPresent() ? any.inPartition(home.getAsInt()) : any;
        RecordQuery query = confined.apply(given);
        boolean recreated = query.start().origin() == RecordQuery.Origin.DELETED_TOPIC;
        Set<ScanWarning> missed = query.erasures().missed();
        Supplier<Set<ScanWarning>> check = () -> {
            authorize(caller, topic);
            TopicImage now = cluster.image()
                    .topic(topic.id())
                    .orElseThrow(() -> HttpError.of(Errors.UNKNOWN_TOPIC_ID, "topic " + topic.name() + " was deleted"));
            if ((all && now.partitionCount() != topic.partitionCount())
                    || (home.isPresent() && !now.keyPlacement().equals(topic.keyPlacement()))) {
                throw new HttpError(
                        HttpResponseStatus.CONFLICT,
                        "PARTITIONS_CHANGED",
                        "the partitions of topic " + topic.name() + " have changed; reconnect with the last event id");
            }
            return query.erasures().poll(cluster.image().erasures());
        };
        Function<String, CompletableFuture<Opened>> reopen = id -> call.client()
                .offLoop(() -> openFeed(
                        call,
                        source,
                        confined.apply(RecordQuery.of(call, cluster, topic, Optional.of(id), forApplications)
                                .continuing(query)),
                        decoder));
        CompletableFuture<Opened> opening = new StartWarnings(call, cluster, source, query)
                .run()
                .thenCompose(marked -> openFeed(call, source, marked, decoder));
        return opening.thenApply(opened -> stream -> {
            EventFeed feed = new CheckedFeed(opened, reopen);
            EventChunk first = new EventChunk(query);
            first.addText(RETRY);
            if (recreated) {
                first.addWarning(ScanWarning.TOPIC_RECREATED);
            }
            opened.query().startWarning().ifPresent(first::addWarning);
            missed.forEach(first::addWarning);
            feed.addPosition(first);
            new RecordEventStream(call, feed, stream, check, forApplications).start(first);
        });
    }

    private CompletableFuture<Opened> openFeed(
            Call call, RecordSource source, RecordQuery query, RecordDecoder decoder) {
        KeyFilters keys = new KeyFilters(call, cluster, source, query, decoder);
        boolean resumes = query.start().kind() == RecordQuery.StartKind.POSITIONS
                && !query.start().fromSource()
                && !query.scans()
                && (forApplications || query.epochs().clientHasEpochs());
        // A subscription waits for leaders, and reports a position outside the log, so it needs no lookup.
        Supplier<EventFeed> resumed = () -> subscribe(keys, query.epochs().unchecked(query.offsets()), Set.of());
        EventFeed.ByOffset live =
                (offsets, warnings) -> subscribe(keys, query.epochs().handOver(offsets), warnings);
        CompletableFuture<Optional<EventFeed>> indexed = keys.usesIndex()
                ? query.checked(from -> new KeyFilters(call, cluster, source, from, decoder).feed(live))
                : CompletableFuture.completedFuture(Optional.empty());
        CompletableFuture<EventFeed> feed = resumes
                ? indexed.exceptionally(failure -> Optional.empty()).thenApply(found -> found.orElseGet(resumed))
                : indexed.thenCompose(found ->
                        found.isPresent() ? CompletableFuture.completedFuture(found.get()) : withoutIndex(keys, live));
        return feed.thenApply(opened -> new Opened(query, opened));
    }

    private CompletableFuture<EventFeed> withoutIndex(KeyFilters read, EventFeed.ByOffset live) {
        RecordQuery query = read.query();
        if (query.scans()) {
            read.call().client().chargeScans(read.call().memory()::add);
            ScanSource shards =
                    new ScanSource(read.call().client(), cluster, read.source().topic(), query.selection());
            return readings.submit(
                    read.call().holder(), () -> query.checked(from -> ScanFeed.open(shards, from, read.decoder())));
        }
        return query.checked(from -> RecordReading.range(read.source(), from.start(), from.partitions()))
                .thenApply(range -> live.open(range.from(), query.start().warningsAt(range.from())));
    }

    private EventFeed subscribe(KeyFilters read, Map<Integer, Position> start, Set<ScanWarning> warnings) {
        Call call = read.call();
        Optional<byte[]> key = forApplications ? read.storedKey() : Optional.empty();
        return new PartitionFeed(
                call.client(),
                read.query(),
                read.decoder(),
                format(call.query(), read.query()),
                from -> reader.subscribe(
                        call.caller(), call.client().eventLoop(), read.source().topic(), from, key),
                start,
                warnings);
    }

    /** Describes everything that the events of records without a schema depend on. The lengths keep the texts apart. */
    private static String format(Query parameters, RecordQuery query) {
        return query.format() + " " + query.maxValue() + " "
                + FORMAT_PARAMETERS.stream()
                        .map(name -> parameters
                                .text(name)
                                .map(text -> text.length() + ":" + text)
                                .orElse(""))
                        .toList();
    }

    private void authorize(Caller caller, TopicImage topic) {
        if (!cluster.authorizer().allowsRead(caller, topic)) {
            throw HttpError.of(Errors.TOPIC_AUTHORIZATION_FAILED, "not authorized to read topic " + topic.name());
        }
    }
}
