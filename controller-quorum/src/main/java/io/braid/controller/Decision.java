package io.braid.controller;

import io.braid.image.MetadataRecord;
import java.util.List;

/** The outcome of deciding a command: the records to apply and the result to return. */
record Decision(List<MetadataRecord> records, CommandResult result) {
    Decision {
        records = List.copyOf(records);
    }

    static Decision unchanged(CommandResult result) {
        return new Decision(List.of(), result);
    }
}
