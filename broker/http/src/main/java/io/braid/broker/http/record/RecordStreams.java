package io.braid.broker.http.record;

import io.braid.broker.access.Caller;
import io.braid.broker.http.EventStream;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Query;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.Position;
import io.braid.broker.reader.SharedReader;
import io.braid.controller.MetadataVersion;
import io.braid.image.TopicImage;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
record RecordStreams(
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
        Optional<String> last =
                call.request().header("last-event-id").or(() -> call.query().text("lastEventId"));
        Optional<TopicImage> topic = cluster.topic(call, name);
        if (topic.isPresent()) {
            return follow(call, topic.get(), last).thenApply(Response::events);
        }
        if (!forApplications || !Topic.isValid(name)) {
            throw Cluster.missing(name);
        }
        cluster.authorize(call, AclOperation.READ, name);
        RecordQuery.checkWithoutTopic(
                call.query(), name, last, call.client().runtime().wallMs());
        return CompletableFuture.completedFuture(Response.events(stream -> awaitTopic(call, stream, last)));
    }

    private void awaitTopic(Call call, EventStream stream, Optional<String> last) {
        // All records of a future topic are new, even if it is created while the client reconnects.
        String from = call.query().text("from", "");
        boolean atEnd = last.isEmpty() && (from.equals("latest") || from.startsWith("last:"));
        CompletableFuture<TopicImage> created = reader.awaitTopic(call.path("topic"));
        var unusedId = stream.send((RETRY + (atEnd ? "id: " + BEGINNING + "\n" : "")).getBytes(StandardCharsets.UTF_8));
        var unusedWarning = stream.send(
                EventChunk.withoutId("warnings", out -> ScanWarning.write(out, Set.of(ScanWarning.TOPIC_MISSING))));
        Future<?> heartbeats = call.request()
                .peer()
                .loop()
                .scheduleWithFixedDelay(
                        () -> {
                            try {
                                cluster.authorize(call, AclOperation.READ, call.path("topic"));
                                var unused = stream.send(EventChunk.HEARTBEAT.getBytes(StandardCharsets.UTF_8));
                            } catch (HttpError e) {
                                created.completeExceptionally(e);
                            }
                        },
                        EventFeed.HEARTBEAT_MS,
                        EventFeed.HEARTBEAT_MS,
                        TimeUnit.MILLISECONDS);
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
        RecordDecoder decoder = RecordDecoder.of(call, schemas).hiding(new HiddenRecords(cluster::image, topic));
        TopicTag tag = TopicTag.of(topic, cluster.image());
        RecordQuery given = RecordQuery.of(call.query(), topic, tag, last, source.nowMs(), forApplications);
        boolean all = call.query().text("partition", "").isEmpty();
        OptionalInt home = forApplications && all
                ? new KeyFilters(call, cluster, source, given, decoder).home()
                : OptionalInt.empty();
        RecordQuery query = home.isPresent() ? given.inPartition(home.getAsInt()) : given;
        String position = last.orElse(call.query().text("from", ""));
        boolean recreated = forApplications && tag.isStale(position);
        Runnable check = () -> {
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
        };
        return feed(call, source, query, decoder, tag.epochsIn(position)).thenApply(feed -> stream -> {
            EventChunk first = new EventChunk(query);
            first.addText(RETRY);
            if (recreated) {
                first.addEvents(EventChunk.withoutId(
                        "warnings", out -> ScanWarning.write(out, Set.of(ScanWarning.TOPIC_RECREATED))));
            }
            feed.addPosition(first);
            new RecordEventStream(call, feed, stream, check, forApplications).start(first);
        });
    }

    private CompletableFuture<EventFeed> feed(
            Call call, RecordSource source, RecordQuery query, RecordDecoder decoder, Map<Integer, Long> epochs) {
        KeyFilters keys = new KeyFilters(call, cluster, source, query, decoder);
        Optional<byte[]> key = forApplications ? keys.storedKey() : Optional.empty();
        boolean sendsEpochs =
                query.tag().enabled() && cluster.image().metadataVersion() >= MetadataVersion.STREAM_STATE;
        RecordQuery.Start start = query.start();
        EventFeed.ByOffset byOffset = (offsets, warnings) -> new PartitionFeed(
                call.client(),
                query,
                decoder,
                sendsEpochs + format(call.query(), query),
                sendsEpochs,
                from -> reader.subscribe(call.caller(), call.request().peer().loop(), source.topic(), from, key),
                withEpochs(offsets, start, epochs),
                warnings);
        boolean resumes = start.kind() == RecordQuery.StartKind.POSITIONS && !start.fromSource() && !query.scans();
        Map<Integer, Long> resumed = new TreeMap<>();
        if (resumes) {
            query.partitions()
                    .forEach(partition ->
                            resumed.put(partition, start.positions().getOrDefault(partition, 0L)));
        }
        // The key index compares no epochs, so only a subscription can rewind a reader.
        CompletableFuture<Optional<EventFeed>> fromIndex = keys.usesIndex() && !epochs.isEmpty()
                ? hasDiverged(call, source.topic(), withEpochs(resumed, start, epochs))
                        .thenComposeAsync(
                                diverged -> diverged
                                        ? CompletableFuture.completedFuture(Optional.empty())
                                        : keys.feed(byOffset),
                                call.client().executor())
                : keys.feed(byOffset);
        return fromIndex.thenCompose(indexed -> {
            if (indexed.isPresent()) {
                return CompletableFuture.completedFuture(indexed.get());
            }
            if (resumes && (forApplications || !epochs.isEmpty())) {
                // The subscription reports a position outside the log, so a reconnect needs no lookup.
                return CompletableFuture.completedFuture(byOffset.open(resumed, Set.of()));
            }
            return query.scans()
                    ? readings.submit(
                            call.holder(),
                            () -> ScanFeed.open(
                                    new ScanSource(call.client(), cluster, source.topic(), query.selection()),
                                    query,
                                    decoder))
                    : RecordReading.range(source, query.start(), query.partitions())
                            .thenApply(range -> byOffset.open(
                                    range.from(),
                                    ScanWarning.ofClamping(query.start().positions(), range.from())));
        });
    }

    /** Adds the client's epochs to the offsets that are still at its start. */
    private static Map<Integer, Position> withEpochs(
            Map<Integer, Long> offsets, RecordQuery.Start start, Map<Integer, Long> epochs) {
        Map<Integer, Position> positions = new TreeMap<>();
        offsets.forEach((partition, offset) -> positions.put(
                partition,
                offset.equals(start.positions().get(partition)) && epochs.containsKey(partition)
                        ? new Position(offset, (int) Math.min(Integer.MAX_VALUE, epochs.get(partition)))
                        : Position.at(offset)));
        return positions;
    }

    /** Also returns true after a failure, which a subscription then retries or reports. */
    private CompletableFuture<Boolean> hasDiverged(Call call, TopicImage topic, Map<Integer, Position> positions) {
        var loop = call.request().peer().loop();
        CompletableFuture<Boolean> diverged = CompletableFuture.completedFuture(false);
        for (Map.Entry<Integer, Position> at : positions.entrySet()) {
            diverged = diverged.thenComposeAsync(
                    found -> found || !at.getValue().hasEpoch()
                            ? CompletableFuture.completedFuture(found)
                            : reader.read(call.caller(), loop, topic, at.getKey(), at.getValue(), 1)
                                    .thenApply(Page::truncated),
                    loop);
        }
        return diverged.exceptionally(failure -> true);
    }

    /** Describes everything that the events of records without a schema depend on. The lengths keep the texts apart. */
    private static String format(Query parameters, RecordQuery query) {
        return query.format() + " " + query.maxValue() + " " + query.tag().enabled()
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
