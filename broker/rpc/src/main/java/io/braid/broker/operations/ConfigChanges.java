package io.braid.broker.operations;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;

/** Keys to set and to delete in the configuration of a topic, rule, group or broker, in the user's order. Values have no units. */
public record ConfigChanges(List<AlterConfigOp> operations) {
    private static final int VERSION = 1;

    public ConfigChanges(Map<String, String> set, Collection<String> deleted) {
        this(Stream.concat(
                        set.entrySet().stream().map(entry -> setting(entry.getKey(), entry.getValue())),
                        deleted.stream().map(ConfigChanges::deletion))
                .toList());
    }

    public static AlterConfigOp setting(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), OpType.SET);
    }

    public static AlterConfigOp deletion(String key) {
        return new AlterConfigOp(new ConfigEntry(key, null), OpType.DELETE);
    }

    public boolean isEmpty() {
        return operations.isEmpty();
    }

    public List<String> keys() {
        return entries().map(ConfigEntry::name).toList();
    }

    /** Returns the keys with their new values, which are null for deleted keys. */
    public Stream<ConfigEntry> entries() {
        return operations.stream().map(AlterConfigOp::configEntry);
    }

    /** Returns the new value of a key, or empty if the key is deleted or unchanged. */
    Optional<String> valueOf(String key) {
        return entries().filter(entry -> entry.name().equals(key)).findFirst().map(ConfigEntry::value);
    }

    /** Applies or validates the changes, and fails with the broker's error. */
    public CompletableFuture<Void> send(RequestSender sender, ConfigResource resource, boolean validateOnly) {
        ApiMessage request = new IncrementalAlterConfigsRequest.Builder(
                        List.of(resource), Map.of(resource, operations), validateOnly)
                .build((short) VERSION)
                .data();
        return sender.request(request, VERSION, IncrementalAlterConfigsResponseData.class)
                .thenAccept(response -> response.responses()
                        .forEach(result -> RequestSender.check(result.errorCode(), result.errorMessage())));
    }
}
