package io.braid.connect;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.transforms.InsertField;

/**
 * Kafka's InsertField for the records of a view: it inserts the source's topic, partition and offset. The record keeps its
 * position in the view, because the sink commits that position.
 */
public final class InsertSource extends InsertField.Value<SinkRecord> {
    @Override
    public SinkRecord apply(SinkRecord record) {
        SinkRecord source = super.apply(new SinkRecord(
                header(record, "braid.topic"),
                Integer.parseInt(header(record, "braid.partition")),
                record.keySchema(),
                record.key(),
                record.valueSchema(),
                record.value(),
                Long.parseLong(header(record, "braid.offset")),
                record.timestamp(),
                record.timestampType()));
        return record.newRecord(
                record.topic(),
                record.kafkaPartition(),
                record.keySchema(),
                record.key(),
                source.valueSchema(),
                source.value(),
                record.timestamp());
    }

    private static String header(SinkRecord record, String name) {
        Header header = record.headers().lastWithName(name);
        if (header == null) {
            throw new DataException("a record of " + record.topic() + " has no header " + name
                    + "; read a view without view.records=as-stored");
        }
        if (header.value() instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
        if (header.value() instanceof String text) {
            return text;
        }
        // The default converter guesses types, so it would change the topic name 007 to 7.
        throw new DataException("the header " + name + " was converted to the value " + header.value()
                + "; set header.converter=org.apache.kafka.connect.storage.StringConverter");
    }
}
