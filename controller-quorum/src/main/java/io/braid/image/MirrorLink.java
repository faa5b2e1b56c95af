package io.braid.image;

import io.braid.image.config.TopicScope;
import io.braid.image.config.TopicScopes;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.MirrorState;
import io.braid.image.link.Promotion;
import io.braid.image.link.TopicMirror;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * A link that copies topics from another cluster.
 *
 * @param id distinguishes the link from an earlier one with the same name
 * @param prefixes the prefixes of the topics to copy, sorted; empty for all topics
 * @param bytesPerSecond the rate limit for the entire cluster, or {@link #UNLIMITED}
 * @param generation increases before the link copies a locally deleted topic again, so that the copy gets a new id
 * @param promoted the topics that the link no longer copies, even if they do not exist here
 * @param promotions the promotions in progress and the latest completed ones, oldest first
 */
public record MirrorLink(
        Uuid id,
        String name,
        MirrorSource source,
        List<String> prefixes,
        long bytesPerSecond,
        boolean paused,
        int generation,
        TopicScopes promoted,
        List<Promotion> promotions) {
    public static final long UNLIMITED = 0;

    /** Starts with a control character, which distinguishes it from a principal. */
    private static final String SCHEMA_OWNER = "\0link ";

    public MirrorLink {
        Objects.requireNonNull(id);
        Objects.requireNonNull(name);
        Objects.requireNonNull(source);
        Objects.requireNonNull(promoted);
        prefixes = new TopicScopes(prefixes.stream().map(TopicScope::prefix).toList())
                .scopes().stream()
                        .map(TopicScope::name)
                        .filter(prefix -> !prefix.isEmpty())
                        .toList();
        promotions = List.copyOf(promotions);
    }

    /** Creates a running link without promotions. */
    public static MirrorLink of(Uuid id, String name, MirrorSource source, List<String> prefixes, long bytesPerSecond) {
        return new MirrorLink(id, name, source, prefixes, bytesPerSecond, false, 0, TopicScopes.NONE, List.of());
    }

    /** Returns the prefixes as scopes; {@link TopicScope#ALL} for a link without prefixes. */
    public List<TopicScope> scopes() {
        return prefixes.isEmpty()
                ? List.of(TopicScope.ALL)
                : prefixes.stream().map(TopicScope::prefix).toList();
    }

    /** Returns whether a name matches the prefixes and is not the name of an internal topic, regardless of promotions. */
    public boolean matches(String topic) {
        if (Topic.isInternal(topic)) {
            return false;
        }
        for (String prefix : prefixes) {
            if (topic.startsWith(prefix)) {
                return true;
            }
        }
        return prefixes.isEmpty();
    }

    /** Returns whether the link is responsible for a name: it {@linkplain #matches matches} and is not promoted. */
    public boolean selects(String topic) {
        return matches(topic) && !promoted.contains(topic);
    }

    /** Returns whether every topic that the link could copy is promoted, so the link has no more work. */
    public boolean finished() {
        return scopes().stream().allMatch(promoted::contains);
    }

    /** Returns whether the link may still change a subject. A topic's own subjects are promoted with the topic. */
    public boolean copiesSubject(String subject) {
        boolean ofTopic = subject.endsWith("-key") || subject.endsWith("-value");
        return !finished() && !(ofTopic && promoted.contains(subject.substring(0, subject.lastIndexOf('-'))));
    }

    /** Returns the owner of the schemas and settings that this link has copied. */
    public String schemaOwner() {
        return SCHEMA_OWNER + id;
    }

    /** Returns whether an owner in the schema registry is a link, which may no longer exist. */
    public static boolean isSchemaOwner(String owner) {
        return owner.startsWith(SCHEMA_OWNER);
    }

    /** Returns whether this link created the topic, which may since have been promoted. */
    public boolean created(TopicImage topic) {
        return topic.mirror().filter(mirror -> mirror.linkId().equals(id)).isPresent();
    }

    /** Returns whether this link created the topic, and the topic is not promoted. */
    public boolean mirrors(TopicImage topic) {
        return topic.isMirrored() && created(topic);
    }

    /** Returns the state of a topic that this link {@linkplain #created created}. */
    public MirrorState stateOf(TopicImage topic) {
        MirrorState stored = topic.mirror().orElseThrow().state();
        return stored == MirrorState.MIRRORING && promotionOf(topic.name()).isPresent()
                ? MirrorState.PROMOTING
                : stored;
    }

    /** Returns the promotion in progress that is responsible for a topic: the narrowest one that contains it. */
    public Optional<Promotion> promotionOf(String topic) {
        return promotions.stream()
                .filter(each -> !each.done() && each.scope().contains(topic))
                .max(Comparator.comparingInt(
                        each -> each.scope().name().length() + (each.scope().prefixed() ? 0 : 1)));
    }

    /** Returns a promotion in progress that is responsible for some topics within another one. */
    public Optional<Promotion> promotionWithin(Promotion outer) {
        return promotions.stream()
                .filter(inner -> !inner.done()
                        && inner.id() != outer.id()
                        && outer.scope().contains(inner.scope()))
                .findFirst();
    }

    /** Returns whether this link mirrors the topic, and a promotion has stopped it. */
    public boolean hasStopped(TopicImage topic) {
        return mirrors(topic) && !topic.acceptsCopies();
    }

    public Optional<Promotion> promotion(long promotionId) {
        return promotions.stream().filter(each -> each.id() == promotionId).findFirst();
    }

    public MirrorLink with(MirrorSource newSource, List<String> newPrefixes, long newRate, boolean nowPaused) {
        return new MirrorLink(id, name, newSource, newPrefixes, newRate, nowPaused, generation, promoted, promotions);
    }

    public MirrorLink withPromotions(TopicScopes nowPromoted, List<Promotion> now) {
        return new MirrorLink(id, name, source, prefixes, bytesPerSecond, paused, generation, nowPromoted, now);
    }

    public MirrorLink nextGeneration() {
        return new MirrorLink(id, name, source, prefixes, bytesPerSecond, paused, generation + 1, promoted, promotions);
    }

    /** Returns the mirror state of a topic that the link creates now. */
    public TopicMirror newTopic(boolean sourceHasIds) {
        // The top six bits stay zero, so an id starts with the same character as the source's, and never with '-'.
        long salt = (generation + 1L) * 0x9E3779B97F4A7C15L;
        Uuid mask = new Uuid((id.getMostSignificantBits() >>> 6) | 1, id.getLeastSignificantBits() + salt);
        return new TopicMirror(id, name, MirrorState.MIRRORING, sourceHasIds ? mask : Uuid.ZERO_UUID, List.of());
    }
}
