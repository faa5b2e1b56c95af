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
 * @param keys the record keys, or empty for all keys of the topics
 * @param groups the share groups in which the holder may work
 */
public record TokenScope(
        Set<Operation> operations,
        List<String> topics,
        Optional<String> prefix,
        List<String> keys,
        List<String> groups) {
    /** Other claims are rejected, because a misspelled restriction would widen the token. */
    private static final List<String> CLAIMS =
            List.of("operations", "topics", "prefix", "keys", "groups", "exp", "nbf", "sub", "iat", "iss", "jti");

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

    /** Reads the claims of a token, or throws an {@link InvalidTokenException}. */
    public static TokenScope of(Map<String, ?> claims) {
        for (String name : claims.keySet()) {
            if (!CLAIMS.contains(name)) {
                throw new InvalidTokenException(
                        "the token has the unknown claim " + name + "; use only " + String.join(", ", CLAIMS));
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
        if (!keys.stream().allMatch(StandardCharsets.UTF_8.newEncoder()::canEncode)) {
            throw new InvalidTokenException(
                    "the token's claim keys has an unpaired surrogate; remove it, or complete the pair");
        }
        return new TokenScope(Set.copyOf(operations), topics, prefix, keys, strings(claims, "groups"));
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

    static Optional<String> string(Map<String, ?> claims, String name) {
        if (claims.containsKey(name) && !(claims.get(name) instanceof String)) {
            throw new InvalidTokenException("the token's claim " + name + " must be a string");
        }
        return Optional.ofNullable((String) claims.get(name));
    }

    /** Rejects null and an empty array, so that an application that finds no keys for a user does not grant all. */
    private static List<String> strings(Map<String, ?> claims, String name) {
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

    public boolean namesKey(byte[] key) {
        return keys.stream().anyMatch(named -> Arrays.equals(named.getBytes(StandardCharsets.UTF_8), key));
    }
}
