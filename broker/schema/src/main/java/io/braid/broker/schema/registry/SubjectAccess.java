package io.braid.broker.schema.registry;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.value.SubjectStrategy;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaVersion;
import io.braid.image.TopicImage;
import io.braid.image.acl.ResourceName;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Derives a caller's permissions on subjects from topic ACLs. A subject belongs to its {@link #topicOf topic}, and to
 * the topics and prefix rules whose settings name it. Reading needs permission on one of them, and changing on all. May
 * read topic files. Owned by one request.
 */
public final class SubjectAccess {
    private static final List<String> SUBJECT_KEYS = Stream.of(RecordPart.values())
            .flatMap(part ->
                    Stream.of(part.subjectKey().name(), part.strategyKey().name()))
            .toList();

    private final Authorizer authorizer;
    private final Caller caller;
    private final ClusterImage image;
    private final Map<String, Boolean> readable = new HashMap<>();
    private final Set<String> shared = new HashSet<>();
    private final Set<String> namedByTopics = new HashSet<>();
    private List<String> prefixes; // of the caller's ACLs; null until the two sets are filled

    public SubjectAccess(Authorizer authorizer, Caller caller, ClusterImage image) {
        this.authorizer = authorizer;
        this.caller = caller;
        this.image = image;
    }

    /** Returns the topic name whose ACLs cover a subject: the subject without a {@code -key} or {@code -value} suffix. */
    private static String topicOf(String subject) {
        return RecordPart.VALUE
                .topicOf(subject)
                .or(() -> RecordPart.KEY.topicOf(subject))
                .orElse(subject);
    }

    /**
     * Authorizes a setting of a topic or rule. Naming a subject shares it with the topic's users, so only the subject's
     * administrator may do so. Never blocks.
     */
    public static Optional<ApiError> deniedSetting(Authorizer authorizer, Caller caller, String key, String value) {
        if (!SUBJECT_KEYS.contains(key)) {
            return Optional.empty();
        }
        Map<String, String> setting = Collections.singletonMap(key, value);
        // Rejections would reveal the fields of other users' schemas.
        if (Stream.of(RecordPart.values()).anyMatch(part -> part.strategy(setting) == SubjectStrategy.RECORD_NAME)
                && !authorizer.allowsOnPrefix(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, "")) {
            return Optional.of(new ApiError(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "Setting %s=%s requires DESCRIBE permission on all topics.".formatted(key, value)));
        }
        return subjectsIn(setting)
                .filter(subject -> !authorizer.allowsOnTopic(caller, AclOperation.ALTER_CONFIGS, topicOf(subject)))
                .findFirst()
                .map(subject -> new ApiError(
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        "Setting %s=%s requires ALTER_CONFIGS permission on the topic name %s."
                                .formatted(key, subject, topicOf(subject))));
    }

    public boolean mayRead(String subject) {
        return readable.computeIfAbsent(subject, name -> mayDescribe(topicOf(name)) || isSharedWithCaller(name));
    }

    public boolean mayReadSchema(int id) {
        return image.schemas().anyUsage(id, version -> mayRead(version.subject()))
                || mayReadAny(image.schemas().usages(id));
    }

    /** Returns whether the caller may read one of the versions, or a schema that needs one of them as a reference. */
    public boolean mayReadAny(Collection<SchemaVersion> versions) {
        Set<SchemaVersion> seen = new HashSet<>(versions);
        Deque<SchemaVersion> pending = new ArrayDeque<>(versions);
        while (!pending.isEmpty()) {
            SchemaVersion next = pending.remove();
            if (mayRead(next.subject())) {
                return true;
            }
            image.schemas().referrers(next.subject(), next.version()).stream()
                    .filter(seen::add)
                    .forEach(pending::add);
        }
        return false;
    }

    /** Throws and logs a denial unless the caller may read the subject, or one of the given versions of it. */
    public void requireRead(String subject, Collection<SchemaVersion> versions) {
        if (!mayRead(subject) && !mayReadAny(versions)) {
            requireOnTopic(AclOperation.DESCRIBE, subject);
        }
    }

    /** Like {@link #requireRead} for an existing schema. The error does not reveal the schema's subjects. */
    public void requireReadSchema(int id) {
        if (!mayReadSchema(id)
                && !authorizer.allowsOnTopic(
                        caller,
                        AclOperation.DESCRIBE,
                        topicOf(image.schemas().usages(id).get(0).subject()))) {
            throw denied("schema " + id, AclOperation.DESCRIBE, "a topic that uses it");
        }
    }

    /** Throws and logs a denial unless the caller has a permission on all topics that share the subject. */
    public void requireChange(AclOperation operation, String subject) {
        if (authorizer.quietly().allowsOnPrefix(caller, operation, ResourceType.TOPIC, "")) {
            return;
        }
        List<String> rules = image.prefixRules().outermostPrefixes(settings -> names(settings, subject));
        Predicate<TopicImage> sharing = topic -> names(topic.configs(), subject);
        if (!topicOf(subject).equals(subject)
                || (rules.isEmpty() && image.firstTopicWithShape("", sharing).isEmpty())) {
            requireOnTopic(operation, subject);
        }
        if (!rules.stream().allMatch(prefix -> authorizer.allowsOnPrefix(caller, operation, ResourceType.TOPIC, prefix))
                || !image.topicsWithShape(sharing)
                        .allMatch(topic -> authorizer.allowsOnTopic(caller, operation, topic.name()))) {
            throw denied("subject " + subject, operation, "all topics and prefixes that share it");
        }
    }

    public void requireOnCluster(AclOperation operation) {
        if (!authorizer.allowsOnCluster(caller, operation)) {
            throw denied("this request", operation, "the cluster");
        }
    }

    private void requireOnTopic(AclOperation operation, String subject) {
        if (!authorizer.allowsOnTopic(caller, operation, topicOf(subject))) {
            throw denied("subject " + subject, operation, "the topic name " + topicOf(subject));
        }
    }

    private static RegistryException denied(String target, AclOperation operation, String resource) {
        return new RegistryException(
                RegistryException.DENIED, target + " requires " + operation + " permission on " + resource);
    }

    /** Returns whether one of the caller's topics names the subject. Starts from the ACLs, to avoid listing topics. */
    private boolean isSharedWithCaller(String subject) {
        if (prefixes == null) {
            collectSharedSubjects();
        }
        return shared.contains(subject)
                || (namedByTopics.contains(subject)
                        && prefixes.stream()
                                .flatMap(prefix ->
                                        image
                                                .firstTopicWithShape(prefix, shape -> names(shape.configs(), subject))
                                                .stream())
                                .anyMatch(topic -> mayDescribe(topic.name())));
    }

    private void collectSharedSubjects() {
        List<ResourceName> patterns = authorizer
                .quietly()
                .allowedPatterns(caller, AclOperation.DESCRIBE, ResourceType.TOPIC)
                .orElse(List.of(new ResourceName(ResourceType.TOPIC.code(), true, "")));
        for (RecordPart part : RecordPart.values()) {
            patterns.stream()
                    .map(ResourceName::name)
                    .filter(this::mayDescribe)
                    .forEach(topic -> part.configuredSubject(image, topic).ifPresent(shared::add));
        }
        prefixes = patterns.stream()
                .filter(ResourceName::prefixed)
                .map(ResourceName::name)
                .toList();
        if (!prefixes.isEmpty()) {
            image.prefixRules()
                    .forEach(rule -> subjectsIn(rule.settings())
                            .filter(subject -> mayDescribe(rule.prefix()))
                            .forEach(shared::add));
            image.forEachTopicShape(shape -> subjectsIn(shape.configs()).forEach(namedByTopics::add));
        }
    }

    private boolean mayDescribe(String topic) {
        return authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, topic);
    }

    private static boolean names(Map<String, String> settings, String subject) {
        return subjectsIn(settings).anyMatch(subject::equals);
    }

    private static Stream<String> subjectsIn(Map<String, String> settings) {
        return Stream.of(RecordPart.values()).flatMap(part -> part.configuredSubject(settings).stream());
    }
}
