package io.braid.broker.http.record.read;

import io.braid.broker.http.api.HttpError;
import io.braid.protocol.cursor.PartitionRuns;
import io.braid.protocol.message.MalformedException;
import java.util.Base64;
import java.util.Map;

/** The text of {@link PartitionRuns} in the ids of wide reads: a prefix, and then base64url. Stateless. */
final class PartitionRunsText {
    static final String PREFIX = "p.";

    private PartitionRunsText() {}

    /** @param numbers in the order of their partitions */
    static String text(Map<Integer, Long> numbers) {
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(PartitionRuns.pack(numbers));
    }

    static Map<Integer, Long> parse(String text) {
        try {
            return PartitionRuns.unpack(
                    Base64.getUrlDecoder().decode(text.substring(PREFIX.length())), RecordQuery.MAX_PARTITIONS);
        } catch (IllegalArgumentException | MalformedException e) {
            throw HttpError.invalid("invalid cursor; pass the cursor or event id of an earlier response unchanged");
        }
    }
}
