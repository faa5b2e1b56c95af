package io.braid.broker.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.feed.SyncErasuresRequest;
import io.braid.broker.feed.SyncErasuresResponse;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.link.CopyEnd;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.broker.topic.TopicDefaults;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MirrorChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.MirrorState;
import io.braid.image.link.Promotion;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The metadata of a cluster with one broker and one link, and a source that tests edit directly. */
public final class LinkedCluster implements MetadataSource, SourceCatalog {
    static final Uuid LINK = new Uuid(0x1234, 0x5678);

    public final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "broker-1", 9092);
    final LocalLink local = new LocalLink(LINK, this);
    final TopicSync topicSync;
    final Map<String, SourceTopic> topics = new TreeMap<>();
    final Map<String, List<SourceOffset>> offsets = new TreeMap<>();

    /** Whether the source reports only changes, of which there are none. */
    boolean byChange;

    /** The offsets of every copy. */
    Range range = new Range(0, 1);

    final List<Long> runningErasures = new ArrayList<>();
    SyncErasuresRequest lastErasureRequest;

    int commands;
    private long ids;

    public LinkedCluster(String... prefixes) {
        MirrorSource source = new MirrorSource("source:9092", SecretSettings.NONE, "source");
        change(new MirrorChange.CreateLink("east", source, List.of(prefixes), 0));
        try {
            TopicConfigs configs = new TopicConfigs(NodeKeys.TABLE.parse(Map.of()));
            TopicDefaults defaults = new TopicDefaults(-1, -1, 100);
            topicSync = new TopicSync(
                    local,
                    new TopicDiscovery(1, configs, defaults, PoolPolicy.DEFAULT, this::newId),
                    new Orphans(
                            local,
                            new CopyContents(LINK, this::ends, this::ranges),
                            new TopicSettingsCache(configs, 1)));
        } catch (io.braid.broker.config.value.ConfigException e) {
            throw new AssertionError(e);
        }
    }

    private CompletableFuture<List<CopyEnd>> ends(Uuid link, ClusterImage image, List<Partition> partitions) {
        return range.isKnown()
                ? CompletableFuture.completedFuture(
                        Collections.nCopies(partitions.size(), new CopyEnd(range.highWatermark(), 0, 0, -1, "")))
                : CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    }

    private List<Range> ranges(List<Partition> partitions) {
        return Collections.nCopies(partitions.size(), range);
    }

    private Uuid newId() {
        return new Uuid(77, ++ids);
    }

    public MirrorLink link() {
        return local.in(image());
    }

    public TopicImage topic(String name) {
        return image().topic(name).orElseThrow();
    }

    long change(MirrorChange change) {
        CommandResult result = controller.apply(new Command.Mirror(LINK, change));
        assertThat(result.ok()).as(result.message()).isTrue();
        return result.value();
    }

    /** Creates a source topic, or changes the one that exists. */
    void put(String name, int partitions, Map<String, String> own, Map<String, String> inherited) {
        Uuid id = topics.containsKey(name) ? topics.get(name).id() : newId();
        topics.put(name, new SourceTopic(name, id, partitions, Optional.of(new SourceTopic.Settings(own, inherited))));
    }

    public void put(String name, int partitions) {
        put(name, partitions, Map.of(), Map.of());
    }

    void createLocal(String name) {
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(newId(), name, 1, 1, Map.of())), PoolPolicy.DEFAULT, false));
    }

    public void deleteLocal(String name) {
        controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.named(name))));
    }

    /** Runs a round for topics, and returns the notes. */
    public List<String> syncTopics() {
        topicSync.run(this);
        return topicSync.notes().list().stream().map(SyncNote::text).toList();
    }

    /** Takes a topic to the state STOPPING, and returns the id of its promotion. */
    public long stop(String name) {
        long id = change(new MirrorChange.Promote(TopicScope.topic(name), false));
        change(new MirrorChange.AdvancePromotion(id, 0, Promotion.Phase.FENCING, List.of()));
        change(new MirrorChange.SetTopicStates(
                id, 1, MirrorState.STOPPING, List.of(topic(name).id())));
        return id;
    }

    void finish(String name, long promotion) {
        change(new MirrorChange.AdvancePromotion(promotion, 1, Promotion.Phase.FINISHING, List.of()));
        change(new MirrorChange.SetTopicStates(
                promotion, 2, MirrorState.PROMOTED, List.of(topic(name).id())));
        change(new MirrorChange.AdvancePromotion(promotion, 2, Promotion.Phase.DONE, List.of()));
    }

    @Override
    public ClusterImage image() {
        return controller.image();
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        commands++;
        return controller.submit(command);
    }

    @Override
    public boolean topics(Predicate<String> wanted, boolean all, Consumer<List<SourceTopic>> pages) {
        if (all || !byChange) {
            pages.accept(describe(topics.keySet().stream().filter(wanted).toList()));
        }
        return all || !byChange;
    }

    @Override
    public List<SourceTopic> describe(List<String> names) {
        return names.stream()
                .map(name -> topics.getOrDefault(name, SourceTopic.missing(name)))
                .toList();
    }

    @Override
    public Optional<SyncErasuresResponse> erasures(IntFunction<SyncErasuresRequest> request) {
        lastErasureRequest = request.apply(1);
        return Optional.of(new SyncErasuresResponse(List.copyOf(runningErasures), List.of()));
    }

    @Override
    public boolean offsets(boolean all, boolean stable, OffsetSink sink) {
        if (all || !byChange) {
            offsets.forEach(sink::onOffsets);
        }
        return all || !byChange;
    }

    @Override
    public boolean hidesTopics() {
        return !byChange;
    }

    @Override
    public void offsets(Map<String, List<TopicPartition>> partitions, OffsetSink sink) {
        partitions.forEach((group, named) -> sink.onOffsets(
                group,
                named.stream()
                        .map(one -> offsets.getOrDefault(group, List.of()).stream()
                                .filter(offset ->
                                        offset.topic().equals(one.topic()) && offset.partition() == one.partition())
                                .findFirst()
                                .orElse(SourceOffset.absent(one.topic(), one.partition())))
                        .toList()));
    }
}
