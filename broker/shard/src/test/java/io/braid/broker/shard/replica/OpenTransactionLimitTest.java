package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.table.TransactionTable;
import io.braid.protocol.Principal;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpenTransactionLimitTest {
    private static final Principal ALICE = new Principal("User", "alice");

    @Test
    void eachUserHasAnAllowanceInTheReserveUntilItsTransactionsEnd() {
        OpenTransactionLimit limit = new OpenTransactionLimit();
        limit.onBudget(0);
        var shard = limit.open();
        assertThat(fill(limit.open(), new Principal("User", "greedy"))).isEqualTo(4_100);
        assertThat(fill(shard, ALICE)).isEqualTo(100);

        shard.update(new TransactionTable());

        assertThat(fill(shard, ALICE)).isEqualTo(100);
        assertThat(fill(limit.open(), Principal.ANONYMOUS)).isEqualTo(800);
    }

    private static long fill(OpenTransactionLimit.Account shard, Principal user) {
        return IntStream.range(0, 10_000)
                .takeWhile(row -> shard.tryAdd(user, row, 1))
                .count();
    }
}
