package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.SchemaChange;
import io.braid.controller.SchemaQuota;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Changes a node's schema registry with metadata commands, so the texts need not be valid schemas. */
public record TestSchemaTable(TestNode via) {
    public SchemaTable table() {
        return NodeInternals.image(via.node()).schemas();
    }

    public CommandResult tryRegister(String subject, String text, SchemaReference... references) {
        List<SchemaReference> all = List.of(references);
        Uuid hash = new Uuid(text.hashCode(), all.hashCode());
        return submit(new SchemaChange.Register(
                subject, table().revision(subject, all), new StoredSchema(0, hash, hash, "AVRO", text, all, "")));
    }

    public StoredSchema register(String subject, String text, SchemaReference... references) {
        CommandResult result = tryRegister(subject, text, references);
        assertThat(result.ok()).as(result.message()).isTrue();
        return table().byId((int) result.value()).orElseThrow();
    }

    /** Deletes a subject permanently. */
    public void purge(String subject) {
        for (boolean permanent : List.of(false, true)) {
            assertThat(submit(new SchemaChange.Delete(subject, SchemaChange.Delete.ALL, permanent))
                            .message())
                    .isEmpty();
        }
    }

    public CommandResult submit(SchemaChange change) {
        return NodeInternals.submit(via.node(), new Command.AlterSchemas(change, SchemaQuota.UNLIMITED));
    }
}
