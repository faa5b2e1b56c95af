package io.braid.broker.keyread;

import io.braid.broker.data.Sender;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.scan.ScanFetchHandler;
import io.braid.broker.scan.ScanMemory;
import io.braid.broker.scan.ScanService;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.keys.KeyIndexBuildingException;
import io.braid.log.remote.NotCachedException;
import io.braid.log.state.WouldBlockException;
import io.braid.log.store.StoreException;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import io.braid.protocol.text.KeyText;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ReadKeys request from its plan to its response. It captures the shards that this broker leads, reads the keys, and
 * checks that the plan still holds. The steps run one at a time.
 */
final class ReadKeysRound {
    private static final Logger LOG = LoggerFactory.getLogger(ReadKeysRound.class);

    /** A request with more keys or shards never starts on the event loop. */
    private static final int INLINE_ITEMS = 64;

    private static final int INLINE_KEY_BYTES = 64 << 10;

    /** A request that has made no progress after this time fails with a retriable error. */
    private static final long TIMEOUT_MS = 20_000;

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    private final int brokerId;
    private final ScanService service;
    private final Sender from;
    private final ReadKeysRequest request;
    private final ScanMemory memory;
    private final ReadPlan.Planner planner;
    private final LeaderProof leadership;
    private final ReadQuota quota;
    private final ReadWork work;
    private final CompletableFuture<ReadKeysResponse> response = new CompletableFuture<>();

    private long imageVersion;
    private boolean confirmed;
    private ReadPlan plan;
    private KeySearch search;

    /** Null unless the request is a listing. */
    private KeyListing listing;

    private BatchReads batches;
    private int maxBytes;

    /** The size of the largest record that was charged separately. */
    private long largeBytes;

    ReadKeysRound(
            int brokerId,
            ScanService service,
            Sender from,
            ReadKeysRequest request,
            ScanMemory memory,
            ReadQuota quota,
            ReadPlan.Planner planner,
            LeaderProof leadership) {
        this.brokerId = brokerId;
        this.service = service;
        this.from = from;
        this.request = request;
        this.memory = memory;
        this.planner = planner;
        this.leadership = leadership;
        this.quota = quota;
        this.work = new ReadWork(service.metadata().runtime());
    }

    /** Call on the connection's event loop. */
    CompletableFuture<ReadKeysResponse> start(ClusterImage image, TopicImage topic, TopicTraits traits) {
        run(() -> {
            if (request.keys().size() > INLINE_ITEMS || keyBytes() > INLINE_KEY_BYTES) {
                work.requireReader();
            }
            imageVersion = image.version();
            plan = planner.plan(image, topic, request);
            search = new KeySearch(brokerId, plan, request, traits, work);
            if (search.shards().size() > INLINE_ITEMS) {
                work.requireReader();
            }
            listing = request.listing()
                    .map(wanted -> new KeyListing(wanted, search, work))
                    .orElse(null);
            Step first = listing != null ? this::list : plan.isWide() ? this::discover : this::read;
            if (leadership.isRecent().test(imageVersion)) {
                capture(first);
            } else {
                confirmAndCapture(first);
            }
        });
        return response;
    }

    private long keyBytes() {
        long bytes = 0;
        for (byte[] key : request.keys()) {
            bytes += key.length;
        }
        return bytes;
    }

    private void confirmAndCapture(Step then) {
        confirmed = true;
        var unused = leadership
                .confirm(search.shards())
                .thenAccept(leads -> onReader(leads ? () -> capture(then) : this::rejectUnconfirmed));
    }

    private void rejectUnconfirmed() {
        throw new KeyReadException(
                Errors.NOT_LEADER_OR_FOLLOWER,
                "broker " + brokerId + " may no longer lead its part of topic " + request.topic()
                        + ", because neither the controllers nor the followers confirm that; try another broker");
    }

    /** Takes a snapshot of each shard, and continues on this thread if none was busy. */
    private void capture(Step then) {
        AtomicInteger left = new AtomicInteger(search.shards().size() + 1);
        Runnable onDone = () -> {
            if (left.decrementAndGet() == 0) {
                if (work.mayBlock()) {
                    onReader(then);
                } else {
                    submit(() -> from.loop().execute(() -> run(then)));
                }
            }
        };
        for (ShardRead shard : search.shards()) {
            service.shards().readInline(shard.shardId(), (snapshots, removal) -> shard.capture(snapshots), onDone);
        }
        if (left.decrementAndGet() == 0) {
            run(then);
        }
    }

    private void list() throws IOException {
        openShards();
        Optional<List<byte[]>> candidates = listing.candidates();
        if (candidates.isEmpty()) {
            search.close();
            onReader(() -> capture(this::list));
            return;
        }
        search.select(candidates.get());
        run(plan.isWide() ? this::discover : this::read);
    }

    private void discover() throws IOException {
        openShards();
        search.discover();
        if (request.isProbe()) {
            respond(List.of());
        } else {
            capture(this::read);
        }
    }

    private void openShards() throws IOException {
        KeyIndexBuildingException slowest = null;
        for (ShardRead shard : search.shards()) {
            try {
                shard.open();
            } catch (KeyIndexBuildingException e) {
                slowest = slowest == null || e.percent() < slowest.percent() ? e : slowest;
            }
        }
        if (slowest != null) {
            throw slowest;
        }
    }

    private void read() throws IOException {
        openShards();
        if (!confirmed && search.isBehindPosition()) { // a replaced leader would report a false truncation
            search.close();
            confirmAndCapture(this::read);
            return;
        }
        if (batches == null) {
            maxBytes = reserve();
            batches = request.listing().filter(wanted -> !wanted.withContent()).isPresent()
                    ? BatchReads.withoutValues(search.keys(), work)
                    : new BatchReads(search.keys(), work, maxBytes, this::admitLarge);
        }
        List<Result> results = search.read(batches, maxBytes);
        // A move or a deletion removes records only after this broker's image shows it.
        ClusterImage image = service.metadata().image();
        if (image.version() != imageVersion
                && image.topic(plan.topic().id())
                        .filter(topic -> planner.plan(image, topic, request).layout() == plan.layout())
                        .isEmpty()) {
            throw new KeyReadException(
                    Errors.NOT_LEADER_OR_FOLLOWER, "topic " + request.topic() + " changed during the read");
        }
        respond(results);
    }

    private int reserve() {
        int allowed = quota.allowedBytes();
        if (allowed == 0) {
            throw new KeyReadException(
                    Errors.THROTTLING_QUOTA_EXCEEDED, "the client has exceeded its quota consumer_byte_rate");
        }
        int limit = Math.min(service.limits().maxResponseBytes(), ScanFetchHandler.MAX_RESPONSE_BYTES);
        int granted = memory.reserve(Math.min(Math.min(request.maxBytes(), limit), allowed));
        if (granted == 0) {
            throw shortOfMemory();
        }
        return granted;
    }

    private void admitLarge(PartitionRead partition, long offset, byte[] key, int bytes) {
        long limit = Math.min(
                        memory.maxWireBytes(),
                        service.responses().heap().maxOf(from.caller().principal()))
                / 2;
        if (bytes > limit) {
            throw new KeyReadException(
                    Errors.MESSAGE_TOO_LARGE,
                    (request.header().isEmpty() ? "the record of key " + KeyText.quote(key) : "the record")
                            + " at offset " + offset + " in " + partition + " has "
                            + bytes + " bytes, but a read by key can return at most " + limit
                            + "; fetch it by offset, or raise the broker's heap");
        }
        if (bytes > largeBytes && !memory.tryCharge(bytes - largeBytes)) {
            throw shortOfMemory();
        }
        largeBytes = Math.max(largeBytes, bytes);
    }

    private KeyReadException shortOfMemory() {
        return new KeyReadException(
                Errors.REQUEST_TIMED_OUT,
                "other responses use the memory for this read ("
                        + service.responses().heap().setting() + "); try again later");
    }

    private void respond(List<Result> results) {
        TopicImage topic = plan.topic();
        long bytes = countTraffic(topic, results);
        memory.hold(search.heldBytes());
        quota.charge(bytes);
        KeyPlacement placement = plan.placement();
        finish(new ReadKeysResponse(
                        Errors.NONE,
                        "",
                        -1,
                        quota.throttleTimeMs(),
                        brokerId,
                        topic.id(),
                        placement.partitioner().id(),
                        placement.partitionCount(),
                        placement.epoch(),
                        plan.layout(),
                        plan.leaders(),
                        listing == null ? results : List.of())
                .withHeader(request.header())
                .withListed(Optional.ofNullable(listing).map(found -> found.result(results))));
    }

    /** Reports consecutive records of a partition together, and returns the size of all. */
    private long countTraffic(TopicImage topic, List<Result> results) {
        long total = 0;
        long reported = 0;
        int partition = -1;
        for (Result result : results) {
            for (KeyRecord record : result.records()) {
                if (record.partition() != partition) {
                    report(topic, partition, total - reported);
                    reported = total;
                    partition = record.partition();
                }
                total += record.sizeInBytes();
            }
        }
        report(topic, partition, total - reported);
        return total;
    }

    private void report(TopicImage topic, int partition, long bytes) {
        if (bytes > 0) {
            service.traffic().fetched(topic.id(), partition, topic.shardOf(partition), bytes);
        }
    }

    private void run(Step step) {
        try {
            step.run();
        } catch (WouldBlockException e) {
            onReader(step);
        } catch (NotCachedException e) {
            var unused = service.metadata()
                    .runtime()
                    .completeOnTimeout(e.loaded().copy(), null, TIMEOUT_MS - work.elapsedMs())
                    .whenComplete((done, failure) -> onReader(step));
        } catch (KeyReadException e) {
            fail(e.error(), e.getMessage(), -1);
        } catch (KeyIndexBuildingException e) {
            fail(KeyReadException.NOT_READY, unreadable(e), e.percent());
        } catch (SegmentDeletedException | ClosedChannelException e) {
            fail(KeyReadException.NOT_READY, "the log of topic " + request.topic() + " changed during the read", -1);
        } catch (IOException e) {
            if (!(e instanceof StoreException)) { // the cache logs those
                LOG.error("event=key_read_failed topic={}", request.topic(), e);
            }
            fail(
                    e instanceof CorruptBatchException ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR,
                    unreadable(e),
                    -1);
        } catch (RuntimeException | StackOverflowError e) {
            abandon(e);
        }
    }

    private String unreadable(IOException cause) {
        return "topic " + request.topic() + " cannot be read by key: " + cause.getMessage()
                + (cause instanceof CorruptBatchException ? "; see braid health" : "");
    }

    private void onReader(Step step) {
        submit(() -> service.readers().execute(() -> {
            work.startSlice();
            if (work.elapsedMs() >= TIMEOUT_MS || from.abandoned().getAsBoolean()) {
                fail(Errors.REQUEST_TIMED_OUT, "the read of topic " + request.topic() + " timed out", -1);
            } else {
                run(step);
            }
        }));
    }

    private void submit(Runnable submission) {
        try {
            submission.run();
        } catch (RejectedExecutionException e) {
            abandon(e); // The node is stopping.
        }
    }

    private void fail(Errors error, String message, int buildPercent) {
        finish(new ReadKeysResponse(error, message, buildPercent, quota.throttleTimeMs()));
    }

    private void finish(ReadKeysResponse result) {
        release();
        response.complete(result);
    }

    private void abandon(Throwable cause) {
        release();
        response.completeExceptionally(cause);
    }

    private void release() {
        if (search != null) {
            search.close();
        }
    }
}
