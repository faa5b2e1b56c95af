package io.braid.broker.node.mirror;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Limit.Kind.RESPONSE;
import static io.braid.broker.node.Limit.Kind.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.mirror.source.AdminResponses;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.sync.SyncStatus;
import io.braid.broker.node.Limit;
import io.braid.broker.node.MirrorFixture;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.broker.operator.MirrorTopicsRequest;
import io.braid.broker.operator.MirrorTopicsResponse;
import io.braid.controller.Limits;
import io.braid.image.config.TopicScope;
import io.braid.protocol.memory.MemoryShare;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the life cycle of mirror links through the operator requests. */
class MirrorLinksTest extends MirrorFixture {
    @BeforeAll
    static void startNodes(@TempDir Path data) throws Exception {
        useDefaultNodes(data);
    }

    @Test
    void linkReportsIgnoredSettingsAndProtectsItsTopics() throws Exception {
        createAtSource("life.a", 3, Map.of());
        AlterMirrorResponse created = alter(AlterMirrorRequest.create(
                "life", source.bootstrap(), Map.of("linger.ms", "secret"), List.of("life."), 0));
        awaitTopics("life", 1);

        assertThat(created.warnings().get(0)).contains("linger.ms").doesNotContain("secret");
        assertThat(call(new MirrorTopicsRequest("life", TopicScope.ALL, ""), MirrorTopicsResponse.class)
                        .topics())
                .extracting(MirrorTopicsResponse.Topic::name)
                .containsExactly("life.a");
        assertThatThrownBy(() -> targetAdmin
                        .createPartitions(Map.of("life.a", NewPartitions.increaseTo(4)))
                        .all()
                        .get())
                .hasMessageContaining("braid mirror promote life");
        assertThat(attempt(AlterMirrorRequest.delete("life")).message()).contains("life.a");

        alter(AlterMirrorRequest.pause("life"));
        assertThat(status("life").state()).isEqualTo(MirrorStatus.State.PAUSED);
        targetAdmin.deleteTopics(List.of("life.a")).all().get();
        alter(AlterMirrorRequest.delete("life"));
        assertThat(attempt(AlterMirrorRequest.resume("life")).error()).isEqualTo(Errors.RESOURCE_NOT_FOUND);
    }

    @Test
    void promotedTopicsAreWritableAndOutliveTheirLink() throws Exception {
        for (boolean force : List.of(false, true)) {
            String link = "force-" + force;
            createAtSource(link + ".a", 2, Map.of());
            createLink(link);
            awaitTopics(link, 1);

            assertThat(promote(link, force)).isEmpty();

            try (var producer = target.producer()) {
                assertThat(producer.send(new ProducerRecord<>(link + ".a", new byte[1]))
                                .get()
                                .offset())
                        .isZero();
            }
            alter(AlterMirrorRequest.delete(link));
        }
    }

    @Test
    void clientsCannotChangeACopyUntilItIsPromoted() throws Exception {
        TopicPartition partition = new TopicPartition("fence.a", 0);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(partition.topic(), new byte[1]);
        createAtSource(partition.topic(), 1, Map.of());
        try (var producer = source.producer()) {
            producer.send(record).get();
        }
        createLink("fence");
        awaitTopics("fence", 1);

        try (var producer = target.producer()) {
            assertThatThrownBy(() -> producer.send(record).get())
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("braid mirror promote fence");
        }
        assertThatThrownBy(() -> targetAdmin
                        .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(0)))
                        .all()
                        .get())
                .hasCauseInstanceOf(PolicyViolationException.class);
        assertThatThrownBy(() -> targetAdmin
                        .abortTransaction(new AbortTransactionSpec(partition, 0, (short) 0, 0))
                        .all()
                        .get())
                .hasCauseInstanceOf(PolicyViolationException.class);

        promote("fence", false);
        try (var producer = target.producer()) {
            assertThat(producer.send(record).get().offset()).isEqualTo(1);
        }
        alter(AlterMirrorRequest.delete("fence"));
    }

    @Test
    void linkToItselfOrToAnInvalidAddressIsRejected() {
        assertThat(attempt(AlterMirrorRequest.create("self", target.bootstrap(), Map.of(), List.of(), 0))
                        .message())
                .contains("this cluster's id");
        assertThat(attempt(AlterMirrorRequest.create("bad", "no port", Map.of(), List.of(), 0))
                        .message())
                .contains("HOST:PORT");
    }

    @Test
    @Limit(kind = STATE, of = "Mirror links", value = Limits.MAX_MIRROR_LINKS, error = "`POLICY_VIOLATION`")
    @Limit(
            kind = INPUT,
            of = "Prefixes of a mirror link",
            value = Limits.MAX_MIRROR_PREFIXES,
            error = "`INVALID_REQUEST`")
    @Limit(
            kind = INPUT,
            of = "Addresses and client settings of a mirror link",
            value = Limits.MAX_MIRROR_SOURCE_BYTES,
            unit = "bytes",
            error = "`INVALID_REQUEST`")
    void linksAreBounded() {
        List<String> prefixes = names("wide", Limits.MAX_MIRROR_PREFIXES + 1).stream()
                .map(name -> name + ".")
                .toList();
        Map<String, String> large = Map.of("ssl.truststore.certificates", "x".repeat(Limits.MAX_MIRROR_SOURCE_BYTES));
        assertThat(attempt(AlterMirrorRequest.create("wide", source.bootstrap(), Map.of(), prefixes, 0))
                        .message())
                .contains("at most " + Limits.MAX_MIRROR_PREFIXES + " prefixes");
        assertThat(attempt(AlterMirrorRequest.create("large", source.bootstrap(), large, List.of(), 0))
                        .message())
                .contains("exceed " + Limits.MAX_MIRROR_SOURCE_BYTES + " bytes");

        int existing = call(new DescribeMirrorsRequest(), DescribeMirrorsResponse.class)
                .links()
                .size();
        List<String> links = names("many", Limits.MAX_MIRROR_LINKS - existing);
        links.forEach(link -> assertThat(create(link)).isEqualTo(Errors.NONE));
        assertThat(create("extra")).isEqualTo(Errors.POLICY_VIOLATION);
        links.forEach(link -> alter(AlterMirrorRequest.delete(link)));
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Promotions in progress per mirror link",
            value = Limits.MAX_PROMOTIONS,
            error = "`POLICY_VIOLATION`")
    void promotionsAreBounded() throws Exception {
        String topic = "busy." + "a".repeat(Limits.MAX_PROMOTIONS + 1);
        createAtSource(topic, 1, Map.of());
        try (var producer = source.producer("transactional.id", "busy")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, new byte[1])).get();
            createLink("busy");
            awaitTopics("busy", 1);

            // The open transaction blocks the first promotion, and each further one waits for those inside it.
            for (int i = 0; i < Limits.MAX_PROMOTIONS; i++) {
                alter(AlterMirrorRequest.promote(
                        "busy", TopicScope.prefix(topic.substring(0, topic.length() - i)), false));
            }

            assertThat(attempt(AlterMirrorRequest.promote("busy", TopicScope.ALL, false))
                            .message())
                    .contains(Limits.MAX_PROMOTIONS + " promotions in progress");
            alter(AlterMirrorRequest.cancelPromotion("busy", TopicScope.ALL));
            alter(AlterMirrorRequest.pause("busy"));
        }
    }

    @Test
    @Limit(
            kind = RESPONSE,
            of = "Notes of one kind in a mirror link's status",
            value = SyncStatus.MAX_NOTES_PER_KIND,
            error = "Further notes are only counted")
    @Limit(
            kind = STATE,
            of = "Report of a promotion",
            value = Limits.MAX_REPORT_LINES,
            unit = "lines",
            error = "Further lines are omitted")
    void notesAndReportsAreBounded() throws Exception {
        List<NewTopic> conflicting = names("noted.local", SyncStatus.MAX_NOTES_PER_KIND + 1).stream()
                .map(name -> new NewTopic(name, 1, (short) 1))
                .toList();
        targetAdmin.createTopics(conflicting).all().get();
        sourceAdmin.createTopics(conflicting).all().get();
        createAtSource("noted.copy", 1, Map.of());
        var beyondTheEnd = Map.of(new TopicPartition("noted.copy", 0), new OffsetAndMetadata(1));
        for (String group : names("noted", Limits.MAX_REPORT_LINES)) {
            sourceAdmin.alterConsumerGroupOffsets(group, beyondTheEnd).all().get();
        }
        createLink("noted");

        Waits.await("the status counts the omitted note")
                .until(() -> status("noted")
                        .activity()
                        .driver()
                        .filter(driver -> driver.omittedNotes() == 1)
                        .isPresent());
        assertThat(promote("noted", true)).hasSize(Limits.MAX_REPORT_LINES).endsWith("further lines are omitted");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "A response with the topics, groups or ACLs of a mirror link's source",
            value = MemoryShare.MIRROR_LISTINGS_PERCENT,
            unit = "% of the heap",
            error = "The link's status reports it, and existing copies continue")
    void adminResponsesAreBounded() throws Exception {
        createAtSource("bounded.narrow", 100, Map.of());
        createAtSource("bounded.wide", 1_000, Map.of());
        AdminResponses responses = new AdminResponses(8_192);
        Admin admin = SourceSettings.of(source.bootstrap(), Map.of(), PermittedLogins.NONE)
                .newAdmin("bounded", responses);
        try {
            for (int i = 0; i < 10; i++) { // together above the limit
                admin.describeTopics(List.of("bounded.narrow")).allTopicNames().get();
            }
            assertThat(responses.takeRejection()).isEmpty();

            admin.describeTopics(List.of("bounded.wide"));

            assertThat(Waits.await("the rejection")
                            .until(responses::takeRejection, Optional::isPresent)
                            .orElseThrow())
                    .contains("the limit is 8192", "BRAID_HEAP");
        } finally {
            admin.close(Duration.ZERO);
        }
        Waits.await("the memory is free").until(() -> responses.availableMemory() == responses.size());
    }

    private static Errors create(String link) {
        return attempt(AlterMirrorRequest.create(link, source.bootstrap(), Map.of(), List.of(link + "."), 0))
                .error();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}
