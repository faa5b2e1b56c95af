package io.braid.broker.http.group;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/**
 * The lag of a group in records.
 *
 * @param complete false if the sum covers only the first partitions, because time ran out
 */
record GroupLag(long records, boolean complete) {
    GroupLag plus(long more) {
        return new GroupLag(records + more, complete);
    }

    void write(JsonGenerator out) throws IOException {
        out.writeNumberField("lag", records);
        if (!complete) {
            out.writeBooleanField("lagIsPartial", true);
        }
    }
}
