package io.braid.broker.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Limit;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.SchemaChange;
import io.braid.controller.SchemaQuota;
import io.braid.controller.state.LocalController;
import io.braid.image.StoredSchema;
import io.braid.protocol.memory.MemoryShare;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class SchemaTableLimitsTest {
    private final LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);
    private int count;

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Schemas, subjects and their settings",
            setting = SchemaQuota.SETTING,
            value = MemoryShare.SCHEMAS_PERCENT,
            unit = "% of the heap",
            error = "HTTP 422")
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "One user's share of the schema registry",
            value = SchemaQuota.SHARE_PERCENT,
            unit = "% of the capacity that other users leave free",
            error = "HTTP 422")
    void usersLeaveRoomForOthersAndDeletionFreesTheirShare() {
        SchemaQuota alice = new SchemaQuota("alice", 100_000);
        assertThat(fill("a", alice)).contains("alice", "schema.registry.max.bytes=100000");
        assertThat(fill("b", new SchemaQuota("bob", 100_000))).contains("bob");
        assertThat(fill("c", new SchemaQuota("", 100_000))).contains("the schema registry");
        assertThat(controller.image().schemas().subjects()).hasSize(3);
        assertThat(controller.image().schemas().bytes()).isBetween(98_000L, 100_000L);

        for (boolean permanent : List.of(false, true)) {
            controller.apply(
                    new Command.AlterSchemas(new SchemaChange.Delete("a", 0, permanent), new SchemaQuota("alice", 1)));
        }

        assertThat(controller.image().schemas().bytesOf("alice")).isZero();
        assertThat(register("a", alice).ok()).isTrue();
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Versions of a subject",
            value = Limits.MAX_SCHEMA_VERSIONS,
            error = "HTTP 422")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Name of a subject",
            value = Limits.MAX_SUBJECT_LENGTH,
            unit = "characters",
            error = "HTTP 422")
    void subjectsAreLimited() {
        assertThat(fill("s", SchemaQuota.UNLIMITED)).contains(Limits.MAX_SCHEMA_VERSIONS + " versions");
        assertThat(register("s".repeat(Limits.MAX_SUBJECT_LENGTH + 1), SchemaQuota.UNLIMITED)
                        .value())
                .isEqualTo(42208);
    }

    /** Registers versions until one is rejected, and returns the message. */
    private String fill(String subject, SchemaQuota quota) {
        CommandResult result;
        do {
            result = register(subject, quota);
        } while (result.ok());
        return result.message();
    }

    private CommandResult register(String subject, SchemaQuota quota) {
        Uuid hash = new Uuid(1, ++count);
        long revision = controller.image().schemas().revision(subject, List.of());
        StoredSchema schema = new StoredSchema(0, hash, hash, "JSON", "{}", List.of(), "");
        return controller.apply(new Command.AlterSchemas(new SchemaChange.Register(subject, revision, schema), quota));
    }
}
