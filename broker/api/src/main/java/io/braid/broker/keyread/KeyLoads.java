package io.braid.broker.keyread;

import io.braid.broker.access.Caller;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.data.Sender;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.scan.ScanMemory;
import io.braid.broker.scan.ScanService;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyTerms;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysRequest.Listing;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.text.KeyText;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Validates and authorizes reads by key, and starts a {@link ReadKeysRound} for each. Every protocol loads through this class.
 * Thread-safe.
 */
public final class KeyLoads {
    private static final int MAX_TOPIC_LENGTH = 249;

    private final int brokerId;
    private final ScanService service;
    private final LeaderProof leadership;
    private final BiFunction<ClusterImage, TopicImage, TopicSettings> settings;
    private final ReadPlan.Planner planner = new ReadPlan.Planner();

    public KeyLoads(
            int brokerId,
            ScanService service,
            LeaderProof leadership,
            BiFunction<ClusterImage, TopicImage, TopicSettings> settings) {
        this.brokerId = brokerId;
        this.service = service;
        this.leadership = leadership;
        this.settings = settings;
    }

    /** Implements {@link io.braid.broker.data.DataService#load} for this broker, and for a sender without a read quota. */
    public CompletableFuture<ReadKeysResponse> load(Sender from, ReadKeysRequest request) {
        Principal user = from.caller().principal();
        ScanMemory memory = new ScanMemory(
                service.responses(), service.budget().forConnection(user), new AtomicLong(), user, false);
        CompletableFuture<ReadKeysResponse> response = load(from, request, memory, ReadQuota.NONE);
        if (response.isDone()) {
            memory.release();
            return response;
        }
        return response.whenCompleteAsync((result, failure) -> memory.release(), from.loop());
    }

    /** Call on the sender's loop. The future completes on any thread, and the caller releases the memory. */
    CompletableFuture<ReadKeysResponse> load(Sender from, ReadKeysRequest request, ScanMemory memory, ReadQuota quota) {
        ClusterImage image = service.metadata().image();
        try {
            validate(request);
            TopicImage topic = authorizedTopic(from.caller(), image, request);
            return new ReadKeysRound(brokerId, service, from, request, memory, quota, planner, leadership)
                    .start(image, topic, TopicTraits.of(topic, settings.apply(image, topic)));
        } catch (KeyReadException e) {
            return CompletableFuture.completedFuture(new ReadKeysResponse(e.error(), e.getMessage(), -1, 0));
        }
    }

    private static void validate(ReadKeysRequest request) {
        int keys = request.keys().size();
        require(
                request.topic().length() <= MAX_TOPIC_LENGTH,
                "topic length",
                request.topic().length(),
                "the maximum is " + MAX_TOPIC_LENGTH);
        require(keys <= KeyApis.MAX_KEYS, "keys", keys, "the maximum is " + KeyApis.MAX_KEYS);
        require(request.partition() >= KeyQuery.ALL_PARTITIONS, "partition", request.partition(), "the minimum is -1");
        require(request.timestampMs() >= KeyQuery.NO_TIME, "timestampMs", request.timestampMs(), "the minimum is -1");
        require(request.maxRecords() > 0 || request.isProbe(), "maxRecords", request.maxRecords(), "the minimum is 1");
        require(request.maxBytes() > 0 || request.isProbe(), "maxBytes", request.maxBytes(), "the minimum is 1");
        require(request.header().isEmpty() || keys == 1, "keys", keys, "a read by header needs a single value");
        request.listing().ifPresent(listing -> validate(request, listing));
        if (ReadKeysHandler.hasPosition(request)) {
            require(keys == 1, "keys", keys, "a read from a position needs a single key");
            require(request.timestampMs() < 0, "timestampMs", request.timestampMs(), "the read has a position");
            request.position()
                    .forEach((partition, offset) -> require(offset >= 0, "offset", offset, "the minimum is 0"));
        } else {
            require(request.position().isEmpty(), "positionTopicId", 0, "a position needs a topic id");
        }
    }

    private static void validate(ReadKeysRequest request, Listing listing) {
        require(request.keys().isEmpty(), "keys", request.keys().size(), "a listing has no keys");
        require(
                request.backward()
                        && request.maxRecords() == 1
                        && request.timestampMs() == KeyQuery.NO_TIME
                        && request.partition() == KeyQuery.ALL_PARTITIONS,
                "maxRecords",
                request.maxRecords(),
                "a listing reads one record backward from the end of all partitions");
        require(
                listing.limit() > 0 && listing.limit() <= KeyApis.MAX_LISTED_KEYS,
                "limit",
                listing.limit(),
                "the range is 1 to " + KeyApis.MAX_LISTED_KEYS);
        require(
                listing.prefix().length <= KeyApis.MAX_PREFIX_BYTES,
                "prefix length",
                listing.prefix().length,
                "the maximum is " + KeyApis.MAX_PREFIX_BYTES);
        require(
                listing.from().length <= KeyTerms.MAX_BYTES + 1,
                "from length",
                listing.from().length,
                "use next from the previous page");
    }

    private static void require(boolean valid, String name, long value, String cause) {
        if (!valid) {
            throw new KeyReadException(
                    Errors.INVALID_REQUEST, "invalid read by key, " + name + "=" + value + ": " + cause);
        }
    }

    private TopicImage authorizedTopic(Caller caller, ClusterImage image, ReadKeysRequest request) {
        String name = request.topic();
        AclOperation operation = request.isProbe() ? AclOperation.DESCRIBE : AclOperation.READ;
        if (!service.authorizer().allowsOnTopic(caller, operation, name)) {
            throw new KeyReadException(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "the request needs the permission " + operation + " on topic " + name);
        }
        TopicImage topic = image.topic(name)
                .orElseThrow(() ->
                        new KeyReadException(Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + name + " does not exist"));
        if (!settings.apply(image, topic).keyIndex()) {
            throw new KeyReadException(
                    KeyReadException.NO_INDEX,
                    "topic " + name + " has no key index; "
                            + (topic.storesUserRecords()
                                    ? "set key.index=true to read it by key"
                                    : "key.index is not available for views and internal topics"));
        }
        if (!request.header().isEmpty()
                && !settings.apply(image, topic).indexedHeaders().contains(request.header())) {
            throw new KeyReadException(
                    KeyReadException.NO_INDEX,
                    "topic " + name + " does not index the header "
                            + KeyText.quote(request.header().getBytes(StandardCharsets.UTF_8)) + "; add it to "
                            + TopicImage.KEY_INDEX_HEADERS);
        }
        if (request.partition() >= topic.partitionCount()) {
            throw new KeyReadException(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + name + " has no partition " + request.partition() + "; its last partition is "
                            + (topic.partitionCount() - 1));
        }
        if (ReadKeysHandler.hasPosition(request) && !request.positionTopicId().equals(topic.id())) {
            throw new KeyReadException(
                    KeyReadException.FOREIGN_POSITION,
                    "the position belongs to topic id " + request.positionTopicId() + ", but topic " + name + " has id "
                            + topic.id() + "; read the key again without the position");
        }
        return topic;
    }
}
