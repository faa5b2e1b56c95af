package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.shard.read.ReaderTrails;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.TopicRanges;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** One selection of a request, checked against the metadata. Used by one thread at a time. */
final class SelectionScan {
    /** Makes the client fetch by offset, because a scan without expiry marks would not notice deleted records. */
    private static final Errors UNTRACKED = Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;

    private final ScanFetchRequest.Selection request;
    private final TopicRanges ranges;
    private final List<ShardCursor> cursors;
    private Errors error = Errors.NONE;
    private MovedSet moved = MovedSet.NONE;
    private long movedDigest;
    private String name = "";

    /** Null before the first check. */
    private ReaderTrails.Reader reader;

    private ClusterImage checked = ClusterImage.EMPTY;

    /** Null unless the request selects a pattern. */
    private PatternSelector pattern;

    SelectionScan(ScanFetchRequest.Selection request) {
        this.request = request;
        this.ranges = new TopicRanges(request.topicId(), request.partitions());
        this.cursors = new ArrayList<>(request.positions().size());
    }

    /** Applies an image. An error is final, and drops the cursors. */
    void check(ScanService service, ScanConnection connection, Caller caller, ClusterImage image) {
        if (error == Errors.NONE) {
            reader = connection.reader();
            checked = image;
            error = request.pattern().isEmpty()
                    ? checkTopic(service, connection, caller, image)
                    : checkPattern(service, connection, caller, image);
        }
        if (error != Errors.NONE) {
            cursors.clear();
        } else if (cursors.isEmpty()) {
            request.positions().forEach(at -> cursors.add(new ShardCursor(this, connection.watch(at.shard()), at)));
        }
    }

    private Errors checkTopic(ScanService service, ScanConnection connection, Caller caller, ClusterImage image) {
        Optional<TopicImage> topic = image.topic(request.topicId());
        Errors result = service.check(caller, topic, request.partitions());
        if (result == Errors.NONE) {
            if (!service.expiryKeys().onScan(topic.orElseThrow(), image)) {
                return UNTRACKED;
            }
            name = topic.orElseThrow().name();
            long digestBefore = movedDigest;
            moved = connection.movedOf(topic.orElseThrow());
            movedDigest = moved.digest(request.partitions());
            if (movedDigest != digestBefore) {
                cursors.forEach(ShardCursor::dropMoved);
            }
        }
        return result;
    }

    private Errors checkPattern(ScanService service, ScanConnection connection, Caller caller, ClusterImage image) {
        Optional<PatternRoutes.Known> known = connection.patterns().get(request.pattern(), image);
        if (known.isPresent()) {
            pattern = new PatternSelector(known.get(), request.partitions(), image);
            movedDigest = image.version() > request.routeVersion() ? known.get().digest() : request.movedDigest();
        }
        Errors result = service.check(caller, known.map(PatternRoutes.Known::pattern));
        if (result == Errors.NONE
                && !service.expiryKeys()
                        .onScan(request.pattern(), known.orElseThrow().pattern()::matches, image)) {
            return UNTRACKED;
        }
        return result;
    }

    Uuid topicId() {
        return request.topicId();
    }

    LogOrderReader.Topics topics() {
        return pattern == null ? ranges : pattern;
    }

    ReaderTrails.Reader reader() {
        return reader;
    }

    int expiryKey() {
        return pattern == null ? ExpiryKeys.ofTopic(request.topicId()) : ExpiryKeys.ofPattern(request.pattern());
    }

    /** Returns the field that names this selection in the log. */
    String logField() {
        return pattern == null ? "topic=" + name : "pattern=" + request.pattern();
    }

    /** Returns whether the request names a partition's topic, and selects the partition. */
    boolean includes(PartitionKey key) {
        return key.topicId().equals(request.topicId()) && request.partitions().contains(key.partition());
    }

    int forcedEpoch(int shardId) {
        return checked.shardHistory(shardId).forcedEpoch();
    }

    boolean hasMoved(int partition) {
        return moved.contains(partition);
    }

    List<ShardCursor> cursors() {
        return cursors;
    }

    boolean endsWait() {
        return error != Errors.NONE || movedDigest != request.movedDigest();
    }

    /** Builds the result and reports its traffic. Fails like {@link ResponseMemory#charge(long)}. */
    ScanFetchResponse.Result result(ResponseMemory memory, TrafficListener traffic) {
        if (error != Errors.NONE) {
            traffic.rejected(ApiKeys.FETCH, error);
            return new ScanFetchResponse.Result(error, request.movedDigest(), RangeSet.EMPTY, List.of());
        }
        RangeSet listed = RangeSet.EMPTY;
        Optional<PatternRoute> route = Optional.empty();
        if (movedDigest != request.movedDigest() && pattern != null) {
            route = Optional.of(pattern.route(memory));
        } else if (movedDigest != request.movedDigest()) {
            listed = moved.among(request.partitions());
            memory.charge(2L * Integer.BYTES * listed.size());
        }
        List<ScanFetchResponse.Shard> shards = new ArrayList<>(cursors.size());
        for (ShardCursor cursor : cursors) {
            ScanFetchResponse.Shard shard = cursor.result();
            TrafficSample.report(traffic, request.topicId(), shard);
            shards.add(shard);
        }
        return new ScanFetchResponse.Result(
                error,
                movedDigest,
                listed,
                shards,
                route,
                cursors.stream().anyMatch(ShardCursor::isOvertaken),
                cursors.stream().anyMatch(ShardCursor::passesLoss));
    }
}
