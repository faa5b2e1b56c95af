package io.braid.image;

import io.braid.image.collection.TrieMap;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The unfinished erasures, the latest receipts, and the standbys that erasures wait for. Immutable. */
public final class Erasures {
    public static final Erasures NONE =
            new Erasures(TrieMap.empty(), TrieMap.empty(), List.of(), new Totals(0, 0, 0, 0, Optional.empty()));

    private static final Comparator<Erasure> BY_AGE =
            Comparator.comparingLong(Erasure::requestedMs).thenComparingLong(Erasure::id);

    /** The lists are derived on first use, because one command can change thousands of erasures. */
    private record Lists(
            List<Erasure> all,
            List<Erasure> active,
            List<Erasure> pending,
            Set<Uuid> unreadable,
            Set<Uuid> unwritable,
            Set<String> touched,
            NavigableMap<String, List<Erasure>> ofKeys) {}

    /** The values that requests need, so that their cost does not grow with the number of erasures. */
    private record Totals(long bytes, int unfinished, int revived, long lastVersion, Optional<Uuid> salt) {
        /** Accounts for a change. Either erasure may be null. */
        Totals with(Erasure before, Erasure after) {
            ToLongFunction<ToLongFunction<Erasure>> growth = value ->
                    (after == null ? 0 : value.applyAsLong(after)) - (before == null ? 0 : value.applyAsLong(before));
            int left = unfinished + (int) growth.applyAsLong(erasure -> erasure.isFinished() ? 0 : 1);
            boolean salted = after != null && after.isActive() && !after.erasesTopics();
            return new Totals(
                    bytes + growth.applyAsLong(Erasure::bytes),
                    left,
                    revived + (int) growth.applyAsLong(erasure -> isRevived(erasure) ? 1 : 0),
                    after == null ? lastVersion : Math.max(lastVersion, after.version()),
                    salted ? Optional.of(after.keys().salt()) : salt.filter(any -> left > 0));
        }
    }

    private final TrieMap<Uuid, Erasure> byId;
    private final TrieMap<Uuid, ErasureExtent> extents;
    private final List<Standby> standbys;
    private final Totals totals;

    private volatile Lists lists;

    private Erasures(
            TrieMap<Uuid, Erasure> byId, TrieMap<Uuid, ErasureExtent> extents, List<Standby> standbys, Totals totals) {
        this.extents = extents;
        this.byId = byId;
        this.standbys = standbys;
        this.totals = totals;
    }

    public Optional<Erasure> get(long id) {
        return Optional.ofNullable(byId.get(new Uuid(0, id)));
    }

    public Optional<ErasureExtent> extent(long id) {
        return Optional.ofNullable(extents.get(new Uuid(0, id)));
    }

    /** Returns all erasures, oldest first. */
    public List<Erasure> all() {
        return lists().all();
    }

    /** Returns the erasures whose records are hidden from readers, and must not be copied. */
    public List<Erasure> active() {
        return lists().active();
    }

    /** Returns the erasures that brokers carry out now. Their keys and targets no longer change. */
    public List<Erasure> pending() {
        return lists().pending();
    }

    /** Returns whether a kept erasure names a topic, or an unfinished one covers its dead letters. */
    public boolean names(String topic) {
        return lists().touched().contains(topic);
    }

    /** Returns whether readers must wait, because a cluster restore has brought erased records of the topic back. */
    public boolean blocksReads(TopicImage topic) {
        return totals.revived() > 0
                && (lists().unreadable().contains(topic.id())
                        || topic.asView()
                                .filter(view -> blocksReadsIn(TopicScope.prefix(view.prefix())))
                                .isPresent());
    }

    /** Like {@link #blocksReads}, for any topic of a scope. */
    public boolean blocksReadsIn(TopicScope scope) {
        return totals.revived() > 0
                && all().stream()
                        .filter(Erasures::isRevived)
                        .flatMap(erasure -> erasure.targets().stream())
                        .anyMatch(target -> scope.contains(target.name()));
    }

    /** Returns the topics whose producers must wait until a restored cluster has read their end offsets. */
    public Set<Uuid> unwritable() {
        return totals.revived() > 0 ? lists().unwritable() : Set.of();
    }

    /** Returns whether a restored cluster's replicas may still have an erasure's records. */
    public static boolean isRevived(Erasure erasure) {
        return erasure.origin().restored() && !erasure.isFinished() && !erasure.hasEnded(ErasureLocation.REPLICAS);
    }

    /** Returns the highest {@link Erasure#version}, including those of finished erasures. */
    public long lastVersion() {
        return totals.lastVersion();
    }

    /** Returns the highest {@link Erasure#version} among the erasures of keys under a topic's name or in a view's topics, or 0. */
    public long lastOfKeys(TopicImage topic) {
        return totals.lastVersion() == 0
                ? 0
                : ofKeys(topic).stream()
                        .mapToLong(newestFirst -> newestFirst.get(0).version())
                        .max()
                        .orElse(0);
    }

    /** Returns the erasures that have raised {@link #lastOfKeys} above a version. */
    public Stream<Erasure> ofKeysAfter(TopicImage topic, long version) {
        return ofKeys(topic).stream()
                .flatMap(newestFirst -> newestFirst.stream().takeWhile(erasure -> erasure.version() > version));
    }

    private Collection<List<Erasure>> ofKeys(TopicImage topic) {
        String first = topic.asView().map(ViewImage::prefix).orElse(topic.name());
        return lists().ofKeys()
                .subMap(first, true, topic.isView() ? first + Character.MAX_VALUE : first, true)
                .values();
    }

    public List<Standby> standbys() {
        return standbys;
    }

    /** Returns the estimated heap usage. */
    public long bytes() {
        return totals.bytes();
    }

    public int unfinished() {
        return totals.unfinished();
    }

    /** Returns the salt that a new erasure of keys should share with the unfinished ones. */
    public Optional<Uuid> salt() {
        return totals.salt();
    }

    /**
     * Compares with earlier erasures, at a cost that is proportional to the changes.
     *
     * @param started receives the erasures that have become active, or are active at a new version
     * @param ended receives the erasures that are no longer active
     */
    public void forEachActivation(Erasures earlier, Consumer<Erasure> started, Consumer<Erasure> ended) {
        byId.trie().difference(earlier.byId.trie(), (before, after) -> {
            boolean wasActive = before != null && before.getValue().isActive();
            if (after != null && after.getValue().isActive()) {
                if (!wasActive
                        || before.getValue().version() != after.getValue().version()) {
                    started.accept(after.getValue());
                }
            } else if (wasActive) {
                ended.accept(before.getValue());
            }
        });
    }

    /** Passes the erasures that have begun to hide records since earlier ones, even if they are already complete. */
    public void forEachStart(Erasures earlier, Consumer<Erasure> started) {
        byId.trie().difference(earlier.byId.trie(), (before, after) -> {
            if (after != null && hides(after.getValue()) && (before == null || !hides(before.getValue()))) {
                started.accept(after.getValue());
            }
        });
    }

    private static boolean hides(Erasure erasure) {
        return erasure.isActive() || erasure.state() == Erasure.State.COMPLETE;
    }

    private Lists lists() {
        if (lists == null) {
            List<Erasure> all = List.copyOf(byId.sorted(BY_AGE));
            lists = new Lists(
                    all,
                    all.stream().filter(Erasure::isActive).toList(),
                    all.stream()
                            .filter(erasure -> erasure.state() == Erasure.State.RUNNING)
                            .toList(),
                    topicIds(all.stream().filter(Erasures::isRevived)),
                    topicIds(all.stream().filter(erasure -> isRevived(erasure) && !erasure.isActive())),
                    all.stream()
                            .flatMap(erasure -> Stream.concat(
                                    Stream.of(erasure.scope().name()),
                                    erasure.targets().stream().map(ErasureTarget::name)))
                            .collect(Collectors.toUnmodifiableSet()),
                    all.stream()
                            .filter(erasure -> !erasure.erasesTopics() && hides(erasure))
                            .sorted(Comparator.comparingLong(Erasure::version).reversed())
                            .collect(Collectors.groupingBy(
                                    erasure -> erasure.scope().name(), TreeMap::new, Collectors.toList())));
        }
        return lists;
    }

    private static Set<Uuid> topicIds(Stream<Erasure> erasures) {
        return erasures.flatMap(erasure -> erasure.targets().stream())
                .map(ErasureTarget::topicId)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Sets an erasure, or removes it if it is null. */
    Erasures with(long id, Erasure erasure) {
        Uuid key = new Uuid(0, id);
        return new Erasures(
                byId.with(key, erasure),
                erasure == null ? extents.with(key, null) : extents,
                standbys,
                totals.with(byId.get(key), erasure));
    }

    Erasures with(ErasureExtent extent) {
        return new Erasures(byId, extents.with(new Uuid(0, extent.id()), extent), standbys, totals);
    }

    Erasures with(List<Standby> now) {
        return new Erasures(byId, extents, List.copyOf(now), totals);
    }

    boolean sameAs(Erasures other) {
        return byId.sameAs(other.byId) && extents.sameAs(other.extents) && standbys.equals(other.standbys);
    }
}
