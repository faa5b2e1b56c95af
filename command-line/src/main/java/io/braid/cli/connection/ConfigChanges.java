package io.braid.cli.connection;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** Keys to set and to delete in the configuration of a topic, rule, group or broker. */
public record ConfigChanges(Map<String, String> set, Collection<String> deleted) {
    public boolean isEmpty() {
        return set.isEmpty() && deleted.isEmpty();
    }

    public List<AlterConfigOp> operations() {
        List<AlterConfigOp> operations = new ArrayList<>();
        set.forEach((key, value) -> operations.add(new AlterConfigOp(new ConfigEntry(key, value), OpType.SET)));
        deleted.forEach(key -> operations.add(new AlterConfigOp(new ConfigEntry(key, ""), OpType.DELETE)));
        return operations;
    }

    /** Applies the changes, or throws the broker's error. Blocks. */
    public void apply(Admin admin, ConfigResource resource, boolean validateOnly) {
        AlterConfigsOptions options = new AlterConfigsOptions().validateOnly(validateOnly);
        KafkaFutures.await(admin.incrementalAlterConfigs(Map.of(resource, operations()), options)
                .all());
    }
}
