package io.braid.broker.token;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * The resources and operations that a token covers.
 *
 * @param keys the record keys; without these and a {@code keyPrefix}, the token covers all keys of the topics
 * @param groups the share groups in which the holder may work, and the consumer groups for which it may wait
 */
public record TokenScope(
        Set<Operation> operations,
        List<String> topics,
        Optional<String> prefix,
        List<String> keys,
        Optional<String> keyPrefix,
        List<String> groups) {
    private static final List<String> CLAIMS = List.of("operations", "topics", "prefix", "keys", "keyPrefix", "groups");

    /** An operation on a topic. */
    public enum Operation {
        READ,
        WRITE,
        CREATE,
        DELETE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Reads the claims of a token, or throws an {@link InvalidTokenException}. It rejects unknown claims, because a misspelled
     * restriction would widen the token.
     *
     * @param others the names of the claims that are not part of the scope
     */
    static TokenScope of(Map<?, ?> claims, List<String> others) {
        List<String> known = Stream.concat(CLAIMS.stream(), others.stream()).toList();
        for (Object name : claims.keySet()) {
            if (!known.contains(String.valueOf(name))) {
                throw new InvalidTokenException(
                        "the token has the unknown claim " + name + "; use only " + String.join(", ", known));
            }
        }
        Set<Operation> operations = EnumSet.noneOf(Operation.class);
        strings(claims, "operations").forEach(name -> operations.add(operation(name)));
        List<String> topics = strings(claims, "topics");
        Optional<String> prefix = string(claims, "prefix");
        if (operations.isEmpty() || (topics.isEmpty() && prefix.isEmpty())) {
            throw new InvalidTokenException("the token covers nothing; give it operations, and topics or a prefix");
        }
        topics.forEach(topic -> checkName("topics", topic));
        prefix.ifPresent(start -> checkName("prefix", start));
        List<String> keys = strings(claims, "keys");
        keys.forEach(key -> checkKey("keys", key));
        Optional<String> keyPrefix = string(claims, "keyPrefix");
        keyPrefix.ifPresent(start -> checkKey("keyPrefix", start));
        if (keyPrefix.filter(String::isEmpty).isPresent()) {
            throw new InvalidTokenException("the token's claim keyPrefix is empty; omit it to cover all keys");
        }
        return new TokenScope(Set.copyOf(operations), topics, prefix, keys, keyPrefix, strings(claims, "groups"));
    }

    private static void checkKey(String claim, String key) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
            throw new InvalidTokenException(
                    "the token's claim " + claim + " has an unpaired surrogate; remove it, or complete the pair");
        }
    }

    private static void checkName(String claim, String name) {
        if (!Topic.isValid(name)) {
            throw new InvalidTokenException("the token's claim " + claim + " has the invalid topic name \"" + name
                    + "\"; use letters, digits, dots, hyphens and underscores, such as chat.42 for the stream chat/42");
        }
    }

    private static Operation operation(String name) {
        return Stream.of(Operation.values())
                .filter(one -> one.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new InvalidTokenException(
                        "the token has the unknown operation " + name + "; use read, write, create or delete"));
    }

    static Optional<String> string(Map<?, ?> claims, String name) {
        if (claims.containsKey(name) && !(claims.get(name) instanceof String)) {
            throw new InvalidTokenException("the token's claim " + name + " must be a string");
        }
        return Optional.ofNullable((String) claims.get(name));
    }

    /** Rejects null and an empty array, so that an application that finds no keys for a user does not grant all. */
    private static List<String> strings(Map<?, ?> claims, String name) {
        if (!claims.containsKey(name)) {
            return List.of();
        }
        if (claims.get(name) instanceof List<?> values
                && !values.isEmpty()
                && values.stream().allMatch(String.class::isInstance)) {
            return values.stream().map(String.class::cast).toList();
        }
        throw new InvalidTokenException("the token's claim " + name + " must be an array of one or more strings");
    }

    public boolean coversTopic(String topic) {
        return topics.contains(topic) || (prefix.isPresent() && topic.startsWith(prefix.get()));
    }

    public boolean limitsKeys() {
        return !keys.isEmpty() || keyPrefix.isPresent();
    }

    /** Returns whether a token that {@link #limitsKeys} covers a key. */
    public boolean namesKey(byte[] key) {
        return keys.stream().anyMatch(named -> Arrays.equals(named.getBytes(StandardCharsets.UTF_8), key))
                || keyPrefix
                        .map(start -> start.getBytes(StandardCharsets.UTF_8))
                        .filter(start ->
                                Arrays.equals(start, 0, start.length, key, 0, Math.min(start.length, key.length)))
                        .isPresent();
    }
}
