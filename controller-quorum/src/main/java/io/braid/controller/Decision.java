package io.braid.controller;

import io.braid.image.MetadataRecord;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** The outcome of deciding a command: the records to apply and the result to return. */
public record Decision(List<MetadataRecord> records, CommandResult result) {
    /** The command succeeds and has nothing to do. */
    static final Decision UNCHANGED = done(List.of());

    public Decision {
        records = List.copyOf(records);
    }

    static Decision done(List<MetadataRecord> records) {
        return done(records, 0);
    }

    static Decision done(List<MetadataRecord> records, long value) {
        return new Decision(records, CommandResult.done(value));
    }

    static Decision rejected(Errors error, String message) {
        return new Decision(List.of(), CommandResult.failed(error, message));
    }

    /** Returns this decision with more records after its own. */
    Decision followedBy(List<MetadataRecord> more) {
        return more.isEmpty()
                ? this
                : new Decision(Stream.concat(records.stream(), more.stream()).toList(), result);
    }
}
