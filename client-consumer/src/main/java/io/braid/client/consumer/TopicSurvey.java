package io.braid.client.consumer;

import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Surveys the partitions of one topic by ranges. */
final class TopicSurvey extends ScanSurvey {
    private RangeSet left;
    private RangeSet lackingOffsets = RangeSet.EMPTY; // entire pages

    TopicSurvey(ConsumerParts parts, ScanLinks links, Scan scan) {
        super(parts, links, scan);
        this.left = scan.partitions;
    }

    @Override
    String progress() {
        return "partitions=" + scan.partitions.size() + " left=" + left.size();
    }

    @Override
    CompletableFuture<Void> next() {
        if (left.isEmpty()) {
            return finish();
        }
        RangeSet page = left.intersect(RangeSet.range(left.first(), left.first() + ScanApis.LOCATE_PARTITIONS));
        left = left.minus(page);
        RangeSet wanted = page.intersect(withOffsets);
        return wanted.isEmpty()
                ? locate(page, Map.of())
                : parts.commits.committed(scan.topic.named(wanted)).thenCompose(committed -> locate(page, committed));
    }

    private CompletableFuture<Void> locate(RangeSet page, Map<TopicPartition, OffsetAndMetadata> committed) {
        if (committed.size() < page.size()) {
            lackingOffsets = lackingOffsets.union(page);
        }
        List<PartitionOffset> offsets = new ArrayList<>();
        committed.forEach((name, at) -> offsets.add(new PartitionOffset(
                name.partition(), at.offset(), at.leaderEpoch().orElse(AssignedPartition.NO_EPOCH))));
        offsets.sort(Comparator.comparingInt(PartitionOffset::partition));
        return toLeaders((leader, shards) -> send(
                        leader,
                        new LocateOffsetsRequest(topicId, page, shards, offsets, atEnd, parts.config.readCommitted()))
                .thenAccept(this::onLocated));
    }

    private void onLocated(LocateOffsetsResponse response) {

        parts.shared.change(fetcher -> {
            if (scan.stage == Scan.Stage.RUNNING) {
                response.ends().forEach(end -> scan.starts.set(end.partition(), end.offset()));
                fetcher.scans.rows.detach(scan, response.invalid().stream(), System.nanoTime());
            }
        });
    }

    /** Requests the moved partitions, which the leaders have ignored, and starts the cursors. */
    private CompletableFuture<Void> finish() {
        return toLeaders((leader, shards) -> {
            var selection = new ScanFetchRequest.Selection(
                    topicId, scan.partitions, 0, List.of(ShardPosition.end(shards.get(0))));
            return links.send(leader, new ScanFetchRequest(0, 0, 1, false, List.of(selection)), ScanFetchResponse.class)
                    .thenAccept(response -> {
                        check(response.error());
                        ScanFetchResponse.Result result = response.results().get(0);
                        check(result.error());
                        parts.shared.change(fetcher -> start(fetcher.scans, leader, result));
                    });
        });
    }

    private void start(Scans scans, int leader, ScanFetchResponse.Result result) {
        if (!startCursors(leader)) {
            return;
        }
        if (scan.starts != null) {
            scan.starts.unknown = scan.starts.unknown.union(result.moved());
            scan.uncommittedStarts = scan.uncommittedStarts.union(lackingOffsets);
            if (scan.isLocated() && parts.member.isPresent()) {
                scan.withOffsets = scan.partitions; // the starts are about to become committed offsets
                scan.onStartsCommitted(RangeSet.EMPTY);
            }
        }
        scans.onMoved(scan, result.movedDigest(), result.moved(), System.nanoTime());
    }
}
