package io.braid.broker.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.config.value.SubjectStrategy;
import io.braid.broker.schema.registry.ParsedSchemas;
import io.braid.image.SchemaRecord;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.config.Durability;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaCheckTest {
    private static final SchemaTable STRINGS = with(SchemaTable.EMPTY, 1, "string");
    private static final SchemaTable NUMBERS = with(STRINGS, 2, "number");

    private long nowMs;
    private int rejections;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheLatestSchemasCanRejectARecordPermanently(boolean hasId) {
        String value = (hasId ? "\0\0\0\0\2" : "") + "7";
        PartitionProduce registered = checked(STRINGS, value);
        PartitionProduce unregistered = checked(STRINGS, value);
        assertThat(registered.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);

        registered.onCaughtUp(NUMBERS);
        unregistered.onCaughtUp(STRINGS);

        assertThat(check(registered).error()).isEqualTo(Errors.NONE);
        assertThat(check(unregistered).error()).isEqualTo(Errors.INVALID_RECORD);
        assertThat(rejections).isEqualTo(1);
    }

    @Test
    void slowRequestFailsWithARetriableError() {
        nowMs = SchemaValidator.MAX_REQUEST_MS + 1;

        PartitionProduce partition = checked(NUMBERS, "7");

        assertThat(partition.error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(partition.needsLatestSchemas()).isFalse();
    }

    @Test
    void failedRequestDoesNotReportAValidBatchAsWritten() {
        PartitionProduce partition = checked(NUMBERS, "7");

        partition.reject(Errors.UNKNOWN_SERVER_ERROR, null);

        assertThat(partition.error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    }

    private static SchemaTable with(SchemaTable table, int id, String type) {
        Uuid guid = new Uuid(1, id);
        var schema = new StoredSchema(id, guid, guid, "JSON", "{\"type\":\"" + type + "\"}", List.of(), "");
        return table.apply(new SchemaRecord.SchemaStored(schema, ""))
                .apply(new SchemaVersion("t-value", id, id, false, ""));
    }

    private PartitionProduce checked(SchemaTable table, String value) {
        var validator =
                new SchemaValidator(new ParsedSchemas()::get, CompletableFuture::new, () -> nowMs, () -> rejections++);
        var rules = TestRules.of(1 << 20, false, Long.MAX_VALUE, Long.MAX_VALUE, false, null);
        var parts = List.of(new TopicSettings.Schema(
                RecordPart.VALUE, Optional.empty(), SchemaValidation.PAYLOAD, SubjectStrategy.TOPIC_NAME));
        var schemas = new SchemaCheck(
                validator, table, "t", new TopicRules.Settings(rules, Durability.NONE, Durability.NONE, parts, false));
        var topic = new TopicImage(
                new Uuid(1, 2), "t", 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);
        var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value.getBytes(UTF_8)));
        var partition = new PartitionProduce(new PartitionProduceData().setRecords(batch), false);
        partition.routeTo(topic, topic.id(), new TopicRules.Settings(rules.with(schemas), 1));
        return check(partition);
    }

    private static PartitionProduce check(PartitionProduce partition) {
        partition.check(new AppendCall.Options(Errors.NONE, true, 0, null, true, false, -1), 0);
        return partition;
    }
}
