package io.braid.broker.mirror.sync;

import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse.Outcome;
import io.braid.broker.peer.CopyOffsetsResponse.Result;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** Copies the offsets that a catalog delivers, in bounded batches. Owned by the sync thread; blocks. */
final class OffsetPass implements SourceCatalog.OffsetSink {
    private static final int BATCH_BYTES = 512 << 10;
    private static final int MAX_DEFERRED_BYTES = 8 << 20;
    private static final int OFFSET_BYTES = 100;

    private record Key(String groupId, String topic, int partition) {}

    /** An offset of a partition that the link copies. */
    private record Copied(Key key, SourceOffset source, TopicImage topic) {}

    private final LocalLink local;
    private final OffsetTarget target;
    private final SourceCatalog catalog;
    private final Predicate<String> topics;
    private final boolean last;
    private final SyncNotes notes = new SyncNotes();
    private final Map<Key, SourceOffset> batch = new LinkedHashMap<>();

    /** The offsets that are ahead of the copy, or whose leader or coordinator was unavailable. */
    private Map<Key, SourceOffset> deferred = new LinkedHashMap<>();

    private long batchBytes;
    private long deferredBytes;
    private boolean overflowed;
    private boolean unavailable;

    /**
     * Creates a pass.
     *
     * @param last whether this is the last copy of a promotion, for which the topics have stopped growing
     */
    OffsetPass(LocalLink local, OffsetTarget target, SourceCatalog catalog, Predicate<String> topics, boolean last) {
        this.local = local;
        this.target = target;
        this.catalog = catalog;
        this.topics = topics;
        this.last = last;
    }

    SyncNotes notes() {
        return notes;
    }

    /** Returns whether the pass dropped offsets that need a retry, because there were too many. */
    boolean overflowed() {
        return overflowed;
    }

    /** Returns whether an offset waits for a leader or coordinator on this cluster. */
    boolean unavailable() {
        return unavailable;
    }

    /** Queues the deferred offsets of this or an earlier pass. Offsets that arrive later replace them. */
    void retry(OffsetPass earlier) {
        Map<Key, SourceOffset> waiting = earlier.deferred;
        deferred = new LinkedHashMap<>();
        deferredBytes = 0;
        unavailable = false;
        waiting.forEach(this::add);
    }

    @Override
    public boolean wants(String topic) {
        return topics.test(topic);
    }

    @Override
    public List<String> copiedTopics(int limit) {
        ClusterImage image = local.image();
        MirrorLink link = local.in(image);
        return image.topicNames("", "").stream()
                .filter(name ->
                        wants(name) && image.topic(name).filter(link::mirrors).isPresent())
                .limit(limit)
                .toList();
    }

    @Override
    public void onOffsets(String groupId, List<SourceOffset> offsets) {
        if (groupId.isEmpty() || Utils.utf8Length(groupId) > Short.MAX_VALUE) {
            return;
        }
        for (SourceOffset offset : offsets) {
            if (offset.offset() >= 0 && offset.partition() >= 0 && wants(offset.topic())) {
                add(new Key(groupId, offset.topic(), offset.partition()), offset);
            }
        }
    }

    @Override
    public void onNote(SyncNote note) {
        notes.add(note);
    }

    private void add(Key key, SourceOffset offset) {
        deferred.remove(key);
        batch.put(key, offset);
        batchBytes += bytes(key, offset);
        if (batchBytes >= BATCH_BYTES) {
            flush();
        }
    }

    /** Copies the queued offsets. */
    void flush() {
        List<Copied> offsets = select();
        batch.clear();
        batchBytes = 0;
        if (offsets.isEmpty()) {
            return;
        }
        List<Range> ranges = target.ranges(offsets.stream()
                .map(one -> new Partition(one.topic().id(), one.key().partition()))
                .toList());
        Map<String, List<CopyOffsetsRequest.Offset>> clamped = new LinkedHashMap<>();
        for (int i = 0; i < offsets.size(); i++) {
            Copied one = offsets.get(i);
            OffsetRules.clamp(one.source(), one.topic(), ranges.get(i))
                    .ifPresent(clamped.computeIfAbsent(one.key().groupId(), id -> new ArrayList<>())::add);
            checkRange(one, ranges.get(i));
        }
        List<CopyOffsetsRequest.Group> groups = new ArrayList<>();
        clamped.forEach((groupId, ofGroup) -> groups.add(new CopyOffsetsRequest.Group(groupId, ofGroup)));
        List<Result> results = target.copy(local.id(), last, groups);
        Set<String> failed = new HashSet<>();
        for (int i = 0; i < groups.size(); i++) {
            report(groups.get(i).groupId(), results.get(i));
            if (results.get(i).outcome() == Outcome.RETRY) {
                failed.add(groups.get(i).groupId());
                unavailable = true;
            }
        }
        offsets.stream()
                .filter(one -> failed.contains(one.key().groupId()))
                .forEach(one -> defer(one.key(), one.source()));
    }

    /** Returns the queued offsets that belong to a copy. */
    private List<Copied> select() {
        ClusterImage image = local.image();
        MirrorLink link = local.in(image);
        List<Copied> offsets = new ArrayList<>();
        batch.forEach((key, offset) -> {
            Optional<TopicImage> topic = image.topic(key.topic());
            if (topic.isPresent() && !link.mirrors(topic.get())) {
                return;
            }
            if (topic.isPresent() && key.partition() < topic.get().partitionCount()) {
                offsets.add(new Copied(key, offset, topic.get()));
            } else if (!last) {
                defer(key, offset);
            }
        });
        // Offsets name their topic only by name. Reading the ids afterward proves that it was not recreated before.
        Map<String, Uuid> ids = new HashMap<>();
        List<String> names =
                offsets.stream().map(one -> one.key().topic()).distinct().toList();
        Pages.of(names, KafkaCatalog.PAGE).forEach(page -> ids.putAll(catalog.topicIds(page)));
        offsets.removeIf(one -> !ids.containsKey(one.key().topic())
                || !TopicDiscovery.isSourceOf(ids.get(one.key().topic()), one.topic()));
        return offsets;
    }

    private void checkRange(Copied one, Range range) {
        if (range.isKnown() && one.source().offset() <= range.highWatermark()) {
            return;
        }
        unavailable |= !range.isKnown();
        if (last && range.isKnown()) {
            notes.add(
                    Kind.GROUP,
                    one.key().groupId(),
                    "has offset " + one.source().offset() + " for " + one.key().topic() + "-"
                            + one.key().partition() + " at the source, but the copy ends at " + range.highWatermark()
                            + ", so the group continues there",
                    "");
        } else {
            defer(one.key(), one.source());
        }
    }

    private void defer(Key key, SourceOffset offset) {
        if (deferredBytes >= MAX_DEFERRED_BYTES) {
            overflowed = true;
        } else if (deferred.put(key, offset) == null) {
            deferredBytes += bytes(key, offset);
        }
    }

    private void report(String groupId, Result result) {
        switch (result.outcome()) {
            case HAS_MEMBERS ->
                notes.add(
                        Kind.GROUP,
                        groupId,
                        "its offsets are not copied while it has members or is a share group on this cluster",
                        "");
            case COMMITTED_HERE ->
                notes.add(
                        Kind.GROUP,
                        groupId,
                        "keeps offsets that it committed on this cluster, although the source's are ahead; to follow"
                                + " the source again, delete them before the promotion",
                        ShellWords.braid("groups delete-offsets", groupId, List.of("--topic=" + result.topic())));
            case METADATA_TOO_LARGE ->
                notes.add(
                        Kind.GROUP,
                        groupId,
                        "its offsets for " + result.topic() + " were copied without their metadata, which exceeds"
                                + " offset.metadata.max.bytes; raise that setting",
                        "");
            case NO_MEMORY ->
                notes.add(
                        Kind.GROUP,
                        groupId,
                        "its offsets for " + result.topic() + " do not fit in the coordinator's budget; the"
                                + " coordinator's log names the setting to raise",
                        "");
            case COPIED, RETRY -> {}
        }
    }

    private static int bytes(Key key, SourceOffset offset) {
        return OFFSET_BYTES
                + key.groupId().length()
                + key.topic().length()
                + offset.metadata().length();
    }
}
