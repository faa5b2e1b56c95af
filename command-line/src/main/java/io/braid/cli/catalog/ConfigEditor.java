package io.braid.cli.catalog;

import io.braid.broker.operations.ConfigChanges;
import io.braid.broker.operations.RetentionChange;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.Console;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Changes the configuration of a topic, rule, group or broker. Methods block, and throw the broker's error. */
public record ConfigEditor(Admin admin, ConfigResource resource, ConfigChanges changes) {
    /** Asks for confirmation if the change deletes records, and applies it. A dry run only validates the change. */
    public void confirmAndApply(Console console, ClientOptions options, Confirmation confirmation, boolean dryRun) {
        RetentionChange retention = new RetentionChange(resource, changes);
        if (!dryRun && retention.affectsRecords()) {
            confirmation.requireIfDestructive(console, () -> {
                apply(true);
                return new TopicEffects(options).ofSettings(retention);
            });
        }
        apply(dryRun);
    }

    public void apply(boolean validateOnly) {
        AlterConfigsOptions mode = new AlterConfigsOptions().validateOnly(validateOnly);
        KafkaFutures.await(admin.incrementalAlterConfigs(Map.of(resource, changes.operations()), mode)
                .all());
    }
}
