package io.braid.broker.http.record;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.RecordDisplay;
import io.braid.broker.http.record.format.RecordEncoder;
import io.braid.broker.http.record.format.RecordJson;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.http.record.format.ValueFormat;
import io.braid.broker.http.record.read.KeyFilters;
import io.braid.broker.http.record.read.PageLeftovers;
import io.braid.broker.http.record.read.PartitionEndTags;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.RecordReading;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.http.record.read.Revalidation;
import io.braid.broker.http.record.read.StartWarnings;
import io.braid.broker.http.record.read.TopicTag;
import io.braid.broker.http.record.scan.ScanReading;
import io.braid.broker.http.record.scan.ScanSource;
import io.braid.broker.http.record.write.ConditionalWrite;
import io.braid.broker.http.record.write.NewRecord;
import io.braid.broker.http.record.write.RecordBodies;
import io.braid.broker.http.record.write.RecordParser;
import io.braid.broker.http.record.write.RecordWriting;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.writer.SharedWriter;
import io.braid.image.TopicImage;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The routes that read and write records. Thread-safe. */
public final class RecordRoutes {
    private static final String RECORDS = "/v1/topics/{topic}/records";
    private static final int METADATA_VERSION = 12;
    /** The limit for concurrent reads, each of which may use several MiB. */
    private static final int MAX_CONCURRENT_READS = 4;

    private static final int MAX_FIRST_FETCHES = 32;

    private final Cluster cluster;
    private final RecordSchemas schemas;
    private final SharedReader reader;
    private final SharedWriter writer;
    private final TopicSettingsCache settings;
    private final ConcurrencyLimiter readings = new ConcurrencyLimiter(MAX_CONCURRENT_READS);
    private final ConcurrencyLimiter firstFetches = new ConcurrencyLimiter(MAX_FIRST_FETCHES);
    private final RecordBodies bodies;
    private final PageLeftovers readAhead;

    public RecordRoutes(
            Cluster cluster,
            RecordSchemas schemas,
            SharedReader reader,
            SharedWriter writer,
            TopicSettingsCache settings) {
        this.settings = settings;
        this.reader = reader;
        this.cluster = cluster;
        this.writer = writer;
        this.schemas = schemas;
        this.readAhead = new PageLeftovers(cluster);
        this.bodies = new RecordBodies(schemas);
    }

    public List<Route> routes() {
        List<Route> routes = new ArrayList<>(new KeyRoutes(cluster, schemas, bodies, writer, readings).routes());
        Collections.addAll(
                routes,
                readRoute(false),
                Route.get(
                                RECORDS + "/{partition}/{offset}",
                                this::readOne,
                                "as",
                                RecordDisplay.KEY_AS,
                                RecordDisplay.PAYLOAD,
                                RecordDecoder.PARAMETER)
                        .needs(Permission.READ_TOPIC),
                new Route("POST", RECORDS, RecordEncoder.PARAMETERS, this::write, query -> true)
                        .needs(Permission.WRITE_TOPIC));
        return routes.stream().map(new Revalidation(cluster)::guard).toList();
    }

    /** Returns the variant of a route for {@code stream.listener}. */
    public Route forApplications(Route route) {
        return route.method().equals("GET") && route.template().equals(RECORDS)
                ? new Revalidation(cluster).guard(readRoute(true))
                : route;
    }

    private Route readRoute(boolean forApplications) {
        RecordEventStreams streams = new RecordEventStreams(cluster, schemas, reader, readings, forApplications);
        return new Route("GET", RECORDS, RecordQuery.PARAMETERS, call -> read(call, streams), RecordQuery::isShort)
                .needs(Permission.READ_FILTERED_TOPIC);
    }

    private CompletableFuture<Response> read(Call call, RecordEventStreams streams) {
        boolean follows =
                call.request().method().equals("GET") && call.request().acceptsEvents();
        return follows
                ? call.client().offLoop(() -> streams.open(call))
                : cluster.withTopic(call, topic -> readPage(call, topic, streams.forApplications()));
    }

    private CompletableFuture<Response> readPage(Call call, TopicImage topic, boolean wholeValues) {

        RecordQuery given = RecordQuery.of(call, cluster, topic, Optional.empty(), wholeValues);
        if (given.start().origin() == RecordQuery.Origin.DELETED_TOPIC) {
            throw TopicTag.recreated(topic.name());
        }
        return new StartWarnings(call, cluster, new RecordSource(call.client(), topic), given)
                .run()
                .thenCompose(marked -> marked.checked(query -> readPage(call, topic, query)));
    }

    private CompletableFuture<Response> readPage(Call call, TopicImage topic, RecordQuery query) {
        RecordSource source = new RecordSource(call.client(), topic);
        RecordDecoder decoder = RecordDecoder.of(call, schemas);
        return new KeyFilters(call, cluster, source, query, decoder)
                .page(readings)
                .thenCompose(page -> {
                    if (page.isPresent()) {
                        return CompletableFuture.completedFuture(page.get());
                    }
                    return query.scans()
                            ? readings.submit(
                                    call.holder(),
                                    () -> call.client()
                                            .offLoop(() -> ScanReading.read(
                                                    scanSource(call, topic, query), query, decoder, call.memory())))
                            : new RecordReading(
                                            call, readings, source, query, decoder, readAhead.slot(call, topic, query))
                                    .read(firstFetches);
                });
    }

    private ScanSource scanSource(Call call, TopicImage topic, RecordQuery query) {
        return new ScanSource(call.client(), cluster, topic, query.selection());
    }

    private CompletableFuture<Response> readOne(Call call) {
        TopicImage topic = cluster.topic(call);
        long partition = call.number("partition");
        long offset = call.number("offset");
        Cluster.checkPartition(partition, topic);
        ValueFormat format = call.query().enumValue("as", ValueFormat.AUTO);
        RecordSource source = new RecordSource(call.client(), topic);
        RecordDecoder decoder = RecordDecoder.of(call, schemas);
        Map<Integer, Long> position = Map.of((int) partition, offset);
        return readings.submit(
                call.holder(),
                () -> source.fetch(position, 1, 0)
                        .thenCompose(fetched -> decoder.prepare(fetched, position, RecordDecoder.UNCHARGED))
                        .thenApply(fetched -> {
                            for (Fetched one : fetched) {
                                if (one.error() != Errors.OFFSET_OUT_OF_RANGE) {
                                    RecordSource.check(source.topic(), one);
                                }

                                Optional<StoredRecord> found = at(offset, one, decoder);
                                if (found.isPresent()) {
                                    return Response.records(
                                            out -> RecordJson.write(out, found.get(), format), call.memory()::growTo);
                                }
                            }
                            throw new HttpError(
                                    HttpResponseStatus.NOT_FOUND,
                                    "RECORD_NOT_FOUND",
                                    "partition " + partition + " of " + topic.name() + " has no record at offset "
                                            + offset);
                        }));
    }

    private static Optional<StoredRecord> at(long offset, Fetched fetched, RecordDecoder decoder) {
        List<StoredRecord> found = new ArrayList<>();
        FetchedRecordScan.forEach(
                fetched,
                offset,
                record -> {
                    if (record.offset() == offset) {
                        found.add(StoredRecord.of(fetched.partition(), record, Fetched.MAX_BYTES, decoder));
                    }
                    return false;
                },
                (first, timestampMs, size) -> {
                    throw HttpError.of(
                            Errors.MESSAGE_TOO_LARGE,
                            "the record's batch exceeds " + Fetched.MAX_BYTES + " bytes or has a record with more than "
                                    + FetchedRecordScan.MAX_HEADERS + " headers; read it with a Kafka client");
                });
        return found.stream().findFirst();
    }

    private CompletableFuture<Response> write(Call call) {
        String name = call.path("topic");
        cluster.authorize(call, AclOperation.WRITE, name);
        RecordWriting.Origin origin = RecordWriting.Origin.of(call, writer);
        CompletableFuture<List<NewRecord>> parsed = bodies.parse(
                call,
                (body, encoder) -> call.request().hasJsonLines()
                        ? RecordParser.parseLines(body, call.client().runtime().wallMs(), encoder::encode)
                        : RecordParser.parse(body, call.client().runtime().wallMs(), encoder::encode),
                NewRecord::heldBytes);
        return parsed.thenCompose(records -> {
            Preconditions conditions = call.preconditions();
            Optional<TopicImage> topic = cluster.topic(call, name);
            if (topic.isEmpty() && !ConditionalWrite.allowsCreation(conditions)) {
                throw ConditionalWrite.failed(
                        "topic " + name + " does not exist or was deleted; use If-Match: \"0\" to create it",
                        new PartitionEndTags.End(0, "0"));
            }
            return (topic.isPresent() ? CompletableFuture.completedFuture(topic.get()) : created(call, name))
                    .thenCompose(to -> write(call, origin, to, records, topic.isEmpty()));
        });
    }

    private CompletableFuture<Response> write(
            Call call, RecordWriting.Origin origin, TopicImage topic, List<NewRecord> records, boolean created) {
        Preconditions conditions = call.preconditions();
        TopicTag tag = TopicTag.of(topic, cluster.image());
        RecordWriting writing = RecordWriting.of(origin, topic, tag, records);
        if (records.size() > 1) {
            writing.fitBatchesTo(settings.of(cluster.image(), topic).maxMessageBytes());
        }
        if (ConditionalWrite.alwaysHolds(conditions, created)) {
            return writing.write();
        }
        PartitionEndTags ends = new PartitionEndTags(call.client(), topic, writing.onlyPartition(), cluster::image);
        CompletableFuture<Long> copiedEnd = ConditionalWrite.namesSource(conditions, tag)
                ? new RecordSource(call.client(), topic)
                        .copiedEnds(List.of(ends.partition()))
                        .thenApply(copied -> copied.get(ends.partition()))
                : CompletableFuture.completedFuture(-1L);
        return writing.unlessStored(
                copiedEnd.thenCompose(end -> new ConditionalWrite(conditions, tag, end, ends, writing).write(created)));
    }

    /** Auto-creates the topic under the same conditions as for a Kafka producer. */
    private CompletableFuture<TopicImage> created(Call call, String name) {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestTopic().setName(name)))
                .setAllowAutoTopicCreation(true);
        return call.client()
                .request(request, METADATA_VERSION, MetadataResponseData.class)
                .thenApply(response -> cluster.image().topic(name).orElseThrow(() -> {
                    Errors error =
                            Errors.forCode(response.topics().iterator().next().errorCode());
                    return error == Errors.NONE || error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                            ? Cluster.missing(name)
                            : HttpError.of(error);
                }));
    }
}
