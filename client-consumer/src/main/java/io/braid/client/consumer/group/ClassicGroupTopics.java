package io.braid.client.consumer.group;

import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The topic metadata that a classic member needs: the topics that match its pattern and, if it is the leader, the
 * partition counts of the group's topics. Owned by its membership; does no I/O.
 */
final class ClassicGroupTopics {
    private final long ageNs;
    private Subscription subscription = Subscription.NONE;
    private Optional<Set<String>> matching = Optional.empty();
    private Set<String> led = Set.of();
    private boolean leads;
    // Partition counts of the group's topics at the last lookup.
    private Optional<Map<String, Integer>> counts = Optional.empty();
    private long nextNs;

    /** @param ageNs the refresh interval */
    ClassicGroupTopics(long ageNs, long nowNs) {
        this.ageNs = ageNs;
        this.nextNs = nowNs;
    }

    void subscribe(Subscription next, long nowNs) {
        if (!next.equals(subscription)) {
            subscription = next;
            matching = Optional.empty();
            nextNs = nowNs;
        }
    }

    /** Returns whether the subscribed topics are known. */
    boolean ready() {
        return subscription.expression().isEmpty() || matching.isPresent();
    }

    /** Returns the subscribed topics that are known so far. */
    Set<String> topics() {
        return subscription.expression().isEmpty() ? subscription.topics() : matching.orElse(Set.of());
    }

    /** Makes this member the leader, which monitors the topics of all members. */
    MemberEvent lead(Set<String> groupTopics, long nowNs) {
        leads = true;
        led = Set.copyOf(groupTopics);
        counts = Optional.empty();
        nextNs = nowNs + ageNs;
        return wantTopics(led);
    }

    private static MemberEvent wantTopics(Set<String> names) {
        return to -> to.wantTopics(names, Set.of());
    }

    /** Makes this member a follower. */
    void follow() {
        leads = false;
        led = Set.of();
        counts = Optional.empty();
    }

    /** Returns the lookups that are due. */
    List<MemberEvent> dueLookups(long nowNs) {
        List<MemberEvent> wanted = new ArrayList<>();
        if (nextNs() != Long.MAX_VALUE && nowNs - nextNs >= 0) {
            nextNs = nowNs + ageNs;
            if (subscription.expression().isPresent()) {
                wanted.add(MemberEvents::wantAllTopics);
            }
            if (leads) {
                wanted.add(wantTopics(led));
            }
        }
        return wanted;
    }

    long nextNs() {
        return leads || subscription.expression().isPresent() ? nextNs : Long.MAX_VALUE;
    }

    /** Matches the pattern against all topics. Returns true if the matching set has changed. */
    boolean onAll(Collection<KnownTopic> topics) {
        if (subscription.expression().isEmpty()) {
            return false;
        }
        Predicate<String> matches = Pattern.compile(subscription.expression().get())::matches;
        Set<String> found = new TreeSet<>();
        topics.stream().map(KnownTopic::name).filter(matches).forEach(found::add);
        Optional<Set<String>> before = matching;
        matching = Optional.of(found);
        return !matching.equals(before);
    }

    /** Schedules a lookup if this member is the leader and its last lookup missed the topic or found another count. */
    void onRoute(KnownTopic topic, long nowNs) {
        if (led.contains(topic.name())
                && counts.filter(known -> known.getOrDefault(topic.name(), -1) != topic.partitionCount())
                        .isPresent()) {
            nextNs = nowNs;
        }
    }

    /**
     * Updates the partition counts of the group's topics. Returns true if a count changed or a topic was created or
     * deleted.
     */
    boolean onLed(Collection<KnownTopic> topics) {
        if (!leads) {
            return false;
        }
        Map<String, Integer> found = new TreeMap<>();
        topics.stream()
                .filter(topic -> led.contains(topic.name()))
                .forEach(topic -> found.put(topic.name(), topic.partitionCount()));
        Optional<Map<String, Integer>> before = counts;
        counts = Optional.of(found);
        return before.isPresent() && !counts.equals(before);
    }
}
