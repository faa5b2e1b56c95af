package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.SchemaChange.Configure;
import io.braid.controller.SchemaChange.Delete;
import io.braid.controller.SchemaChange.Import;
import io.braid.controller.SchemaChange.Register;
import io.braid.controller.state.LocalController;
import io.braid.controller.state.RestoredMetadata;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SchemaDecisionsTest {
    private static final SchemaReference BASE = new SchemaReference("b", "base", 1);

    private final LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);

    @Test
    void schemaKeepsOneIdUntilItsLastVersionIsRemoved() {
        long emptyBytes = controller.image().footprint();
        for (String subject : List.of("a", "a", "b")) {
            assertThat(value(register(subject, "x"))).isEqualTo(1);
        }
        assertThat(table().usages(1)).hasSize(2);
        assertThat(controller.image().footprint()).isGreaterThan(emptyBytes);

        for (String subject : List.of("a", "b")) {
            apply(new Configure(subject, SchemaTable.COMPATIBILITY, "FULL", false));
            apply(new Delete(subject, Delete.ALL, false));
            assertThat(table().byId(1)).isPresent();
            apply(new Delete(subject, Delete.ALL, true));
        }

        assertThat(controller.image().footprint()).isEqualTo(emptyBytes);
        assertThat(value(register("a", "x"))).isEqualTo(2);
    }

    @Test
    void registrationConflictsWithEveryChangeToTheInputsOfItsCheck() {
        apply(register("base", "b"));
        for (SchemaChange concurrent : List.of(
                register("a", "other"),
                new Delete("a", 1, false),
                new Configure(SchemaTable.GLOBAL, SchemaTable.COMPATIBILITY, "FULL", false),
                new Configure("a", SchemaTable.COMPATIBILITY, "FORWARD", false),
                new Delete("base", 1, false))) {
            Register checked = register("a", "x", BASE);
            assertThat(apply(concurrent).ok()).isTrue();
            assertThat(apply(checked).error()).as("%s", concurrent).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        }
        Register checked = register("a", "x");
        apply(register("unrelated", "y"));
        assertThat(apply(checked).ok()).isTrue();
    }

    @Test
    void revisionAndSizeArePinnedBecauseReplayedDecisionsDependOnThem() {
        apply(register("a", "x"));
        apply(new Configure("a", "k", "v", false));

        assertThat(table().revision("a", List.of(BASE))).isEqualTo(0xaab5d728b4215d0cL);
        assertThat(table().bytes()).isEqualTo(1634);
    }

    @Test
    void deletionFollowsItsStatesAndReferrers() {
        apply(register("base", "b"));
        apply(register("a", "x", BASE));

        assertThat(List.of(
                        value(new Delete("none", 1, false)),
                        value(new Delete("a", 2, false)),
                        value(new Delete("a", 1, true)),
                        value(new Delete("a", Delete.ALL, true)),
                        value(new Delete("base", 1, false))))
                .containsExactly(40401, 40402, 40407, 40405, 42206);
        apply(new Delete("a", 1, false));
        assertThat(List.of(
                        value(new Delete("a", 1, false)),
                        value(new Delete("a", Delete.ALL, false)),
                        value(new Delete("base", 1, false)),
                        value(new Delete("base", 1, true))))
                .containsExactly(40406, 40404, 0, 42206);
    }

    @Test
    void importKeepsIdsAndNeverOverwrites() {
        apply(register("a", "x"));
        assertThat(value(imported("y", 50, 7))).isEqualTo(42205);
        assertThat(value(new Configure("a", SchemaTable.MODE, "IMPORT", false))).isEqualTo(42205);
        apply(new Configure("a", SchemaTable.MODE, "IMPORT", true));

        assertThat(value(imported("y", 50, 7))).isEqualTo(50);
        assertThat(value(imported("y", 50, 7))).isEqualTo(50);
        assertThat(apply(imported("z", 50, 8)).message()).contains("the id 50");
        assertThat(apply(imported("z", 51, 7)).message()).contains("version 7");
        assertThat(value(register("a", "z"))).isEqualTo(42205);
        assertThat(value(imported("z", Integer.MAX_VALUE, 3))).isEqualTo(Integer.MAX_VALUE);
        assertThat(value(register("b", "new"))).isEqualTo(51);
    }

    @Test
    void readOnlyModeAllowsOnlyKnownSchemasAndModeChanges() {
        apply(register("a", "x"));
        apply(new Configure(SchemaTable.GLOBAL, SchemaTable.MODE, "READONLY", false));

        assertThat(List.of(
                        value(register("a", "x")),
                        value(register("a", "y")),
                        value(new Delete("a", 1, false)),
                        value(new Configure("a", SchemaTable.COMPATIBILITY, "NONE", false)),
                        value(new Configure("a", SchemaTable.MODE, "READWRITE", false)),
                        value(register("a", "y"))))
                .containsExactly(1, 42205, 42205, 42205, 0, 2);
    }

    @Test
    void restoredClusterKeepsSchemasAndSkipsTheSourcesNextIds() {
        apply(register("a", "x"));

        SchemaTable restored = RestoredMetadata.of(controller.image(), "new", new TreeMap<>(Map.of(1, "")))
                .image()
                .schemas();

        assertThat(restored.byId(1)).isPresent().isEqualTo(table().byId(1));
        assertThat(restored.nextId()).isEqualTo(1_000_002);
    }

    @Test
    void clustersThatCopyFromEachOtherSettleInSeparateIdRanges() {
        SchemaTable west = table().apply(SchemaIds.avoid(table(), 1).orElseThrow());
        SchemaTable east = table().apply(SchemaIds.avoid(table(), west.nextId()).orElseThrow());

        assertThat(SchemaIds.avoid(west, east.nextId() + 10)).isEmpty();
        assertThat(SchemaIds.avoid(east, west.nextId() + 10)).isEmpty();
    }

    @Test
    void randomChangesKeepIdsUniqueReferencesResolvableAndSnapshotsEqual() {
        Random random = new Random(1);
        Map<Integer, StoredSchema> assigned = new HashMap<>();
        for (int i = 0; i < 2_000; i++) {
            String subject = "s" + random.nextInt(4);
            int number = random.nextInt(4);
            apply(
                    switch (random.nextInt(6)) {
                        case 0 -> register(subject, "t" + number);
                        case 1 -> register(subject, "r", new SchemaReference("r", "s" + random.nextInt(4), number));
                        case 2 -> new Configure(subject, SchemaTable.COMPATIBILITY, "x".repeat(number), false);
                        default -> new Delete(subject, number, random.nextBoolean());
                    });
            SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
            SnapshotCodec.encode(controller.image(), decoder::accept);
            assertThat(decoder.finish().image()).isEqualTo(controller.image());
            table().subjects().stream()
                    .flatMap(each -> each.versions().stream())
                    .forEach(version -> {
                        StoredSchema schema = table().schemaOf(version);
                        assertThat(assigned.computeIfAbsent(schema.id(), id -> schema))
                                .isEqualTo(schema);
                        assertThat(table().idsOf(schema.guid())).containsExactly(schema.id());
                        assertThat(schema.references())
                                .allMatch(to -> table().version(to).isPresent());
                    });
        }
    }

    private Register register(String subject, String text, SchemaReference... references) {
        List<SchemaReference> all = List.of(references);
        Uuid hash = new Uuid(text.hashCode(), all.hashCode());
        return new Register(
                subject, table().revision(subject, all), new StoredSchema(0, hash, hash, "AVRO", text, all, ""));
    }

    private Import imported(String text, int id, int version) {
        Register plain = register("a", text);
        return new Import("a", plain.revision(), plain.schema().withId(id), version, false);
    }

    private int value(SchemaChange change) {
        return (int) apply(change).value();
    }

    private CommandResult apply(SchemaChange change) {
        return controller.apply(new Command.AlterSchemas(change, SchemaQuota.UNLIMITED));
    }

    private SchemaTable table() {
        return controller.image().schemas();
    }
}
