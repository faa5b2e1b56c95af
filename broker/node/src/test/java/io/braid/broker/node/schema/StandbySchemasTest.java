package io.braid.broker.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.MirrorFixture;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TestSchemaTable;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.controller.SchemaChange;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import io.braid.image.config.TopicScope;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StandbySchemasTest extends MirrorFixture {
    private final TestSchemaTable east = new TestSchemaTable(source);
    private final TestSchemaTable west = new TestSchemaTable(target);

    @BeforeAll
    static void startNodes(@TempDir Path data) throws Exception {
        use(
                TestNode.start(
                        data.resolve("source"),
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true"),
                TestNode.start(data.resolve("target"), "mirror.promotion.quiet.ms", "0"));
    }

    @Test
    void sourceThatDeniesItsFeedsFromTheStartBlocksAnUnforcedPromotion() throws Exception {
        AclBinding deny = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "denied.secret", PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.DENY));
        sourceAdmin.createAcls(List.of(deny)).all().get();
        StoredSchema schema = east.register("denied.a-value", "denied");
        createLink("denied");

        long id = alter(AlterMirrorRequest.promote("denied", TopicScope.ALL, false))
                .promotionId();

        Waits.await("the promotion names the permission")
                .until(() -> status("denied")
                        .activity()
                        .driver()
                        .filter(driver ->
                                driver.waitingFor().getOrDefault(id, "").contains("DESCRIBE on the cluster"))
                        .isPresent());
        assertThat(promote("denied", true)).anyMatch(line -> line.startsWith("schemas: not copied"));
        assertThat(west.table().byGuid(schema.guid())).isEmpty();
        sourceAdmin.deleteAcls(List.of(deny.toFilter())).all().get();
    }

    @Test
    void sourceRegistersALinkThatMayReadOnlySomeTopicsForItsErasures() throws Exception {
        AclBinding deny = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "partly.secret", PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.DENY));
        sourceAdmin.createAcls(List.of(deny)).all().get();
        createAtSource("partly.open.a", 1, Map.of());
        createAtSource("partly.open.b", 1, Map.of());

        createLink("partly");

        Waits.await("the source knows the link")
                .until(() -> new TestMoves(source)
                        .image().erasures().standbys().stream()
                                .anyMatch(standby ->
                                        standby.scopes().equals(List.of(TopicScope.prefix("partly.open.")))));
        promote("partly", true);
        sourceAdmin.deleteAcls(List.of(deny.toFilter())).all().get();
    }

    @Test
    void promotedStandbyHasTheSubjectsOfItsTopicsWithTheirReferencesAndSettings() throws Exception {
        createAtSource("full.a", 1, Map.of("value.schema.subject", "shared"));
        east.submit(new SchemaChange.Configure(SchemaTable.GLOBAL, SchemaTable.COMPATIBILITY, "FULL", false));
        east.register("unrelated", "unrelated");
        List<StoredSchema> schemas = new ArrayList<>();
        schemas.add(east.register("units", "unit"));
        schemas.add(east.register("shared", "reading", new SchemaReference("u", "units", 1)));
        for (int i = 0; i < 6; i++) {
            schemas.add(east.register("full.a-key", i + "several pages".repeat(50_000)));
        }
        east.submit(new SchemaChange.Delete("full.a-key", 1, false));
        createLink("full");
        awaitCopy(schemas.get(1));
        assertThat(west.tryRegister("shared", "local").message()).contains("mirror link full");
        schemas.add(east.register("shared", "last"));

        assertThat(promote("full", false)).isEmpty();

        schemas.forEach(schema -> assertThat(west.table().byGuid(schema.guid())).contains(schema));
        assertThat(west.table().subject("full.a-key").orElseThrow().live()).hasSize(5);
        assertThat(west.table().subject("unrelated")).isEmpty();
        assertThat(west.table().compatibility("shared")).isEqualTo("FULL");
        assertThat(west.table().compatibility("other")).isEqualTo("BACKWARD");
        assertThat(west.register("shared", "local").id())
                .isGreaterThan(east.table().nextId() + 500_000);
    }

    @Test
    void purgedVersionStaysReadableUntilTheSourceReusesItsNumber() {
        StoredSchema old = east.register("purged.a-value", "old");
        createLink("purged");
        awaitCopy(old);

        east.purge("purged.a-value");
        Waits.await("the soft deletion")
                .until(() ->
                        west.table().version("purged.a-value", 1).orElseThrow().deleted());
        awaitCopy(east.register("purged.a-value", "new"));

        assertThat(west.table().byId(old.id())).isEmpty();
        alter(AlterMirrorRequest.pause("purged"));
        assertThat(promote("purged", true)).anyMatch(line -> line.contains("schemas may be missing"));
    }

    @Test
    void conflictKeepsTheLocalSubjectAndBlocksAnUnforcedPromotion() {
        createLink("taken");
        Waits.await("the source's ids are reserved").until(() -> west.table().nextId() > 1);
        west.register("taken.a-value", "mine");
        east.register("taken.a-value", "theirs");
        east.register("taken.a-value", "theirs too");

        alter(AlterMirrorRequest.promote("taken", TopicScope.ALL, false));

        Waits.await("the promotion names the subject")
                .until(() ->
                        status("taken").activity().driver().toString().contains("schema taken.a-value: not copied"));
        assertThat(promote("taken", true)).anyMatch(line -> line.contains("taken.a-value"));
        assertThat(west.table().subject("taken.a-value").orElseThrow().versions())
                .hasSize(1);
    }

    /** Runs last, because its link overlaps all others. */
    @Test
    @Order(Integer.MAX_VALUE)
    void linkWithoutPrefixesCopiesEverySubjectAndTheGlobalSettings() {
        StoredSchema schema = east.register("com.example.Order", "order");
        alter(AlterMirrorRequest.create("all", source.bootstrap(), Map.of(), List.of(), 0));
        awaitCopy(schema);

        for (String level : List.of("NONE", "")) {
            east.submit(new SchemaChange.Configure(SchemaTable.GLOBAL, SchemaTable.COMPATIBILITY, level, false));
            Waits.await("the global level")
                    .until(() -> west.table()
                            .compatibility("any")
                            .equals(east.table().compatibility("any")));
        }
    }

    private void awaitCopy(StoredSchema schema) {
        Waits.await("the schema " + schema.id())
                .until(() -> west.table().byId(schema.id()).equals(Optional.of(schema)));
    }
}
