package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.broker.operator.MirrorTopicsRequest;
import io.braid.broker.operator.MirrorTopicsResponse;
import io.braid.image.TopicScope;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Checks the life cycle of mirror links through the operator requests. */
class MirrorLinksTest extends MirrorFixture {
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
}
