package io.braid.image;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The unfinished erasures, the latest receipts, and the standbys that erasures wait for. Immutable. */
public final class Erasures {
    public static final Erasures NONE = new Erasures(TrieMap.empty(), List.of(), 0, 0, 0);

    private static final Comparator<Erasure> BY_AGE =
            Comparator.comparingLong(Erasure::requestedMs).thenComparingLong(Erasure::id);

    /** The lists are derived on first use, because one command can change thousands of erasures. */
    private record Lists(
            List<Erasure> all,
            List<Erasure> active,
            List<Erasure> pending,
            Set<Uuid> unreadable,
            Set<Uuid> unwritable) {}

    private final TrieMap<Uuid, Erasure> byId;
    private final List<Standby> standbys;
    private final long bytes;

    /** The number of revived erasures, so that fetches and appends need not derive the lists. */
    private final int revived;

    private final long lastVersion;

    private volatile Lists lists;

    private Erasures(TrieMap<Uuid, Erasure> byId, List<Standby> standbys, long bytes, int revived, long lastVersion) {
        this.lastVersion = lastVersion;
        this.revived = revived;
        this.byId = byId;
        this.standbys = standbys;
        this.bytes = bytes;
    }

    public Optional<Erasure> get(long id) {
        return Optional.ofNullable(byId.get(new Uuid(0, id)));
    }

    /** Returns all erasures, oldest first. */
    public List<Erasure> all() {
        return lists().all();
    }

    /** Returns the erasures whose records are hidden from reads by key, and must not be copied. */
    public List<Erasure> active() {
        return lists().active();
    }

    /** Returns the erasures that brokers carry out now. Their keys and targets no longer change. */
    public List<Erasure> pending() {
        return lists().pending();
    }

    /** Returns whether readers must wait, because a cluster restore has brought erased records of the topic back. */
    public boolean blocksReads(TopicImage topic) {
        return revived > 0
                && (lists().unreadable().contains(topic.id())
                        || topic.asView()
                                .filter(view -> blocksReadsIn(TopicScope.prefix(view.prefix())))
                                .isPresent());
    }

    /** Like {@link #blocksReads}, for any topic of a scope. */
    public boolean blocksReadsIn(TopicScope scope) {
        return revived > 0
                && all().stream()
                        .filter(Erasures::isRevived)
                        .flatMap(erasure -> erasure.targets().stream())
                        .anyMatch(target -> scope.contains(target.name()));
    }

    /** Returns the topics whose producers must wait until a restored cluster has read their end offsets. */
    public Set<Uuid> unwritable() {
        return revived > 0 ? lists().unwritable() : Set.of();
    }

    /** Returns whether a restored cluster's replicas may still have an erasure's records. */
    public static boolean isRevived(Erasure erasure) {
        return erasure.origin().restored() && !erasure.isFinished() && !erasure.hasEnded(Erasure.REPLICAS);
    }

    /** Returns the highest {@link Erasure#version}, including those of finished erasures. */
    public long lastVersion() {
        return lastVersion;
    }

    public List<Standby> standbys() {
        return standbys;
    }

    /** Returns the estimated heap usage. */
    public long bytes() {
        return bytes;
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
                    topicIds(all.stream().filter(erasure -> isRevived(erasure) && !erasure.isActive())));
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
        long growth = (erasure == null ? 0 : erasure.bytes())
                - get(id).map(Erasure::bytes).orElse(0L);
        int more = (erasure != null && isRevived(erasure) ? 1 : 0)
                - (get(id).filter(Erasures::isRevived).isPresent() ? 1 : 0);
        return new Erasures(
                byId.with(new Uuid(0, id), erasure),
                standbys,
                bytes + growth,
                revived + more,
                erasure == null ? lastVersion : Math.max(lastVersion, erasure.version()));
    }

    Erasures with(List<Standby> now) {
        return new Erasures(byId, List.copyOf(now), bytes, revived, lastVersion);
    }

    boolean sameAs(Erasures other) {
        return byId.sameAs(other.byId) && standbys.equals(other.standbys);
    }
}
