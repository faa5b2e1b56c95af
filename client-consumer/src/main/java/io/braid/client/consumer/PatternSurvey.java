package io.braid.client.consumer;

import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Surveys the partitions of a pattern in name order. It first locates the ends of the shards, so the scan finds every
 * batch of a topic that is too new for the list.
 */
final class PatternSurvey extends ScanSurvey {
    private final ScannedPattern pattern;
    private long version = -1; // the list must be at least this new
    private PartitionCursor from = PartitionCursor.START; // null after the last page
    private long compared;

    PatternSurvey(ConsumerParts parts, ScanLinks links, Scan scan, ScannedPattern pattern) {
        super(parts, links, scan);
        this.pattern = pattern;
        if (atEnd) {
            scan.withOffsets = scan.partitions; // the starts are about to become committed offsets
        }
    }

    @Override
    String progress() {
        return "compared=" + compared;
    }

    @Override
    CompletableFuture<Void> next() {
        if (version < 0) {
            return toLeaders((leader, shards) -> send(leader, request(Matches.NONE, shards, List.of()))
                    .thenAccept(response -> version = Math.max(version, response.metadataVersion())));
        }
        if (from == null) {
            return toLeaders((leader, shards) -> finish(leader));
        }
        return parts.patterns
                .list(new ListMatchesRequest(pattern.regex, scan.partitions, from, ScanApis.MAX_LISTED), version)
                .thenCompose(page -> {
                    from = page.next().isStart() ? null : page.next();
                    compared += page.matches().partitions().size();
                    return page.matches().partitions().isEmpty() ? CommitOrder.done() : compare(page.matches());
                });
    }

    private CompletableFuture<Void> compare(Matches listed) {
        // A commit can remove the starts of an earlier attempt from the table while the offsets are being fetched.
        Map<Integer, PartitionOffset> offsets = parts.shared.get(fetcher -> knownPositions(listed));
        // Even without commits, the coordinator has offset 0 for the topics that are newer than the group.
        return parts.commits
                .committed(
                        withOffsets.isEmpty() && !atEnd
                                ? PartitionSet.EMPTY
                                : PartitionSet.ofNamed(listed.partitions()))
                .thenCompose(committed -> {
                    for (int i = 0; i < listed.partitions().size(); i++) {
                        NamedPartition name = listed.partitions().get(i);
                        OffsetAndMetadata at = committed.get(new TopicPartition(name.topic(), name.partition()));
                        if (at != null) {
                            offsets.put(
                                    i,
                                    new PartitionOffset(
                                            i, at.offset(), at.leaderEpoch().orElse(AssignedPartition.NO_EPOCH)));
                        }
                    }
                    return toLeaders((leader, shards) -> send(
                                    leader, request(listed, shards, List.copyOf(offsets.values())))
                            .thenCompose(response -> {
                                parts.shared.change(fetcher -> response.invalid().stream()
                                        .forEach(index -> detach(fetcher, listed, index, offsets.containsKey(index))));
                                return parts.commits.scanned.starts.store(scan, pattern, listed, response.ends());
                            }));
                });
    }

    private Map<Integer, PartitionOffset> knownPositions(Matches listed) {
        Map<Integer, PartitionOffset> known = new TreeMap<>();
        for (int i = 0; i < listed.partitions().size(); i++) {
            NamedPartition name = listed.partitions().get(i);
            int key = pattern.keys.find(name.topic(), name.partition());
            if (key != PatternKeys.NONE && pattern.keys.get(key).equals(name) && pattern.progress.position(key) >= 0) {
                known.put(i, new PartitionOffset(i, pattern.progress.position(key), AssignedPartition.NO_EPOCH));
            }
        }
        return known;
    }

    private LocateOffsetsRequest request(Matches listed, List<Integer> shards, List<PartitionOffset> offsets) {
        return new LocateOffsetsRequest(
                        topicId,
                        RangeSet.range(0, listed.partitions().size()),
                        shards,
                        offsets,
                        atEnd,
                        parts.config.readCommitted())
                .listing(listed);
    }

    private void detach(Fetcher fetcher, Matches listed, int index, boolean hasOffset) {
        int key = scan.stage == Scan.Stage.RUNNING ? pattern.keyOf(listed, index) : PatternKeys.NONE;
        if (key != PatternKeys.NONE) {
            AssignedPartition row = fetcher.scans.rows.detach(scan, key, System.nanoTime());
            if (!hasOffset && row.stage == AssignedPartition.Stage.NEEDS_COMMITTED) {
                fetcher.positions.beginByReset(row, System.nanoTime()); // later, it would count as a new partition
            }
        }
    }

    private CompletableFuture<Void> finish(int leader) {
        parts.shared.change(fetcher -> {
            if (startCursors(leader)) {
                scan.onStartsCommitted(RangeSet.EMPTY);
            }
        });
        return CommitOrder.done();
    }
}
