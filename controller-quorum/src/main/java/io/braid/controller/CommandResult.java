package io.braid.controller;

import io.braid.image.TopicImage;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The outcome of a command.
 *
 * @param error the error of the entire command; NONE even if individual items failed
 * @param message the error message, or ""
 * @param version the first version of the metadata image that reflects the command
 * @param value a command-specific value, such as a broker epoch or the first producer id; otherwise 0
 * @param items one per item of the command, in order; empty if the entire command failed or has no items
 */
public record CommandResult(Errors error, String message, long version, long value, List<Item> items) {
    public CommandResult {
        Objects.requireNonNull(error);
        Objects.requireNonNull(message);
        items = List.copyOf(items);
    }

    public static CommandResult failed(Errors error, String message) {
        return new CommandResult(error, message, 0, 0, List.of());
    }

    public static CommandResult done(long value) {
        return new CommandResult(Errors.NONE, "", 0, value, List.of());
    }

    static CommandResult of(List<Item> items) {
        return new CommandResult(Errors.NONE, "", 0, 0, items);
    }

    public CommandResult at(long newVersion) {
        return new CommandResult(error, message, newVersion, value, items);
    }

    public boolean ok() {
        return error == Errors.NONE;
    }

    /**
     * The outcome of one item.
     *
     * @param name the topic or resource name
     * @param id the topic id, or zero
     * @param partitionCount the topic's partition count, or -1
     * @param replicationFactor the topic's replication factor, or -1
     */
    public record Item(Errors error, String message, String name, Uuid id, int partitionCount, int replicationFactor) {
        public Item {
            Objects.requireNonNull(error);
            Objects.requireNonNull(message);
            Objects.requireNonNull(name);
            Objects.requireNonNull(id);
        }

        static Item failed(String name, Uuid id, Errors error, String message) {
            return new Item(error, message, name, id, -1, -1);
        }

        static Item failed(String name, Errors error, String message) {
            return failed(name, Uuid.ZERO_UUID, error, message);
        }

        static Item failed(TopicImage topic, Errors error, String message) {
            return failed(topic.name(), topic.id(), error, message);
        }

        /** Returns the item of a shard, which is named by its decimal id. */
        static Item ofShard(int shardId, Errors error, String message) {
            return new Item(error, message, Integer.toString(shardId), Uuid.ZERO_UUID, -1, -1);
        }

        static Item done(String name, Uuid id) {
            return new Item(Errors.NONE, "", name, id, -1, -1);
        }

        public boolean ok() {
            return error == Errors.NONE;
        }
    }
}
