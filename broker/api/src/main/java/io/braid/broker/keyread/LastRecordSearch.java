package io.braid.broker.keyread;

import io.braid.broker.keyread.PartitionRead.Outcome;
import io.braid.broker.shard.append.KeyedAppend;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.KeyCheck.Found;
import io.braid.image.TopicImage;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.keys.KeyIndexBuildingException;
import io.braid.log.read.MissingOffsets;
import io.braid.log.remote.NotCachedException;
import io.braid.log.state.WouldBlockException;
import io.braid.log.store.StoreException;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.text.KeyText;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the offset of a key's last committed record in one partition, for a conditional append. It starts on the shard's
 * thread, and continues in slices on the reader threads if it would block. Used by one thread at a time.
 */
public final class LastRecordSearch {
    private static final Logger LOG = LoggerFactory.getLogger(LastRecordSearch.class);

    /** Shorter than a client's request timeout, so that the client receives the reason. */
    private static final long TIMEOUT_MS = 20_000;

    private final NodeRuntime runtime;
    private final Executor readers;
    private final byte[] key;
    private final Consumer<Found> result;
    private final ReadWork work;
    private final ShardRead shard;
    private final PartitionRead partition;

    /** Both are null until the snapshot is complete. */
    private RecordWalk undecided;

    private RecordWalk committed;

    private LastRecordSearch(
            NodeRuntime runtime, Executor readers, TopicImage topic, int index, byte[] key, Consumer<Found> result) {
        this.runtime = runtime;
        this.readers = readers;
        this.key = key;
        this.result = result;
        work = new ReadWork(runtime);
        shard = new ShardRead(topic.shardOf(index), topic, work);
        partition = shard.add(index);
    }

    /** Returns a lookup that starts a new search each time. */
    public static KeyedAppend.Lookup of(
            NodeRuntime runtime, Executor readers, TopicImage topic, int partition, byte[] key) {
        return (snapshots, result) -> {
            LastRecordSearch search = new LastRecordSearch(runtime, readers, topic, partition, key, result);
            search.shard.capture(snapshots);
            return search.runSlice();
        };
    }

    private void continueOnReader() {
        try {
            readers.execute(() -> {
                work.startSlice();
                runSlice().ifPresent(result);
            });
        } catch (RejectedExecutionException e) {
            finish(Found.failed(Errors.NOT_LEADER_OR_FOLLOWER, "the broker is stopping"))
                    .ifPresent(result);
        }
    }

    /** Returns empty if the search continues on a reader thread. */
    private Optional<Found> runSlice() {
        try {
            return finish(
                    work.elapsedMs() < TIMEOUT_MS ? find() : unknown(Errors.REQUEST_TIMED_OUT, "the lookup timed out"));
        } catch (WouldBlockException e) {
            continueOnReader();
        } catch (NotCachedException e) {
            var unused = runtime.completeOnTimeout(e.loaded().copy(), null, TIMEOUT_MS - work.elapsedMs())
                    .whenComplete((done, failure) -> continueOnReader());
        } catch (KeyReadException e) {
            return finish(Found.failed(e.error(), e.getMessage()));
        } catch (KeyIndexBuildingException e) {
            return finish(unknown(KeyCondition.UNDECIDED, e.getMessage()));
        } catch (SegmentDeletedException | ClosedChannelException e) {
            return finish(unknown(KeyCondition.UNDECIDED, "the log changed during the lookup"));
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof StoreException)) { // the cache logs those
                LOG.error("event=key_read_failed partition=\"{}\"", partition, e);
            }
            return finish(unknown(Errors.KAFKA_STORAGE_ERROR, e.getMessage()));
        }
        return Optional.empty();
    }

    private Found find() throws IOException {
        shard.open();
        PartitionSnapshot snapshot = partition.snapshot();
        long end = snapshot.highWatermark();
        if (undecided == null) {
            BatchReads batches = BatchReads.withoutValues(new RequestKeys(List.of(key)), work);
            undecided =
                    new RecordWalk(batches, partition, key, Outcome.UNDECIDED, false, snapshot.lastStableOffset(), end);
            committed =
                    new RecordWalk(batches, partition, key, Outcome.COMMITTED, true, snapshot.logStartOffset(), end);
        }
        if (undecided.find(RecordWalk.TO_THE_END)) {
            return unknown(KeyCondition.UNDECIDED, "the key has a record in an open transaction");
        }
        boolean exists = committed.find(RecordWalk.TO_THE_END);
        Optional<MissingOffsets> newer = partition.missingFrom(exists ? committed.headOffset() : 0);
        if (newer.isPresent()) {
            return unknown(Errors.KAFKA_STORAGE_ERROR, newer.get().failure().getMessage());
        }
        return exists
                ? Found.at(committed.headOffset(), committed.headTimestampMs(), end)
                : Found.at(KeyVersion.NO_RECORD, -1, end);
    }

    private Found unknown(Errors error, String reason) {
        return Found.failed(
                error, "the version of the key " + KeyText.quote(key) + " in " + partition + " is unknown: " + reason);
    }

    private Optional<Found> finish(Found found) {
        shard.close();
        return Optional.of(found);
    }
}
