package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.transaction.TransactionEnd;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the bytes of transaction records against the Javadoc of their format. */
class TransactionRecordFormatTest {
    private final TransactionRecordFormat format = new TransactionRecordFormat();

    @Test
    void newProducerHasNoTaggedFields() {
        assertBytes(
                TransactionState.created(7, 1000, 5),
                "0001" + "0000000000000007" + "0000" + "000003e8" + "00" + "00" + "0000000000000005"
                        + "ffffffffffffffff" + "00");
    }

    @Test
    void taggedFieldsAscend() {
        Participants participants = Participants.of(new int[] {3, 200}, new int[] {9});
        List<DeferredMarker> deferred = List.of(new DeferredMarker(4, new TransactionEnd(6, (short) 1, true, 2)));
        assertBytes(
                new TransactionState(
                        7,
                        6,
                        8,
                        (short) 3,
                        (short) 2,
                        1000,
                        TransactionStatus.PREPARE_COMMIT,
                        participants,
                        5,
                        4,
                        true,
                        deferred),
                "0001" + "0000000000000007" + "0003" + "000003e8" + "02" + "00" + "0000000000000005"
                        + "0000000000000004" + "07"
                        + "00080000000000000006" + "01080000000000000008" + "02020002" + "e807040203c501" + "e907020109"
                        + "ea07020002"
                        + "eb0715" + "0104" + "0000000000000006" + "0001" + "01" + "0000000000000002");
    }

    private void assertBytes(TransactionState state, String value) {
        TransactionRecord record = new TransactionRecord("t", Optional.of(state));
        assertThat(HexFormat.of().formatHex(format.key(record))).isEqualTo("0000000174");
        assertThat(HexFormat.of().formatHex(format.value(record))).isEqualTo(value);
        assertThat(format.read(format.key(record), format.value(record))).isEqualTo(record);
    }
}
