package io.braid.broker.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.feed.ChangeJournal.Page;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeJournalTest {
    private static final int CAPACITY = 8;

    private final ChangeJournal<Integer> journal = new ChangeJournal<>(key -> 0);
    private long ids;

    private Page<Integer> read(FeedCursor after, int maxKeys) {
        return journal.read(new ChangeJournal.Read(after, ++ids, maxKeys, (long) CAPACITY * ChangeJournal.ENTRY_BYTES));
    }

    @Test
    void busyKeyIsReportedOnceAndKeepsItsTurn() {
        Page<Integer> first = read(FeedCursor.NONE, 2);
        List.of(1, 2, 3, 1, 1).forEach(journal::add);

        Page<Integer> second = read(first.next(), 2);
        journal.add(1);

        assertThat(first.reset()).isTrue();
        assertThat(second.keys()).containsExactly(1, 2);
        assertThat(second.more()).isTrue();
        assertThat(read(second.next(), 2).keys()).containsExactly(3, 1);
    }

    @Test
    void journalClosesWhenItOverflowsBetweenReads() {
        FeedCursor cursor = read(FeedCursor.NONE, 1).next();

        IntStream.rangeClosed(0, CAPACITY).forEach(journal::add);

        assertThat(journal.isOpen()).isFalse();
        assertThat(read(cursor, 1).reset()).isTrue();
    }

    @Test
    void journalClosesWhenNobodyReadsIt() {
        read(FeedCursor.NONE, 1);

        IntStream.rangeClosed(0, ChangeJournal.MAX_UNREAD).forEach(i -> journal.add(1));

        assertThat(journal.isOpen()).isFalse();
    }

    @Test
    void cursorFromTheFutureOrFromBeforeTheStartIsReset() {
        long id = read(FeedCursor.NONE, 1).next().journal();

        assertThat(read(new FeedCursor(id, 1), 1).reset()).isTrue();
        assertThat(read(new FeedCursor(id, -1), 1).reset()).isTrue();
    }

    @Test
    void readersOfAnySpeedMissNoChangeWithoutAReset() {
        Random random = new Random(1);
        FeedCursor[] cursors = {FeedCursor.NONE, FeedCursor.NONE, FeedCursor.NONE};
        List<Set<Integer>> owed = List.of(new HashSet<>(), new HashSet<>(), new HashSet<>());
        int drained = 0;
        for (int step = 0; step < 50_000; step++) {
            int action = random.nextInt(12);
            if (action < 6) {
                int key = random.nextInt(CAPACITY + 3);
                owed.forEach(keys -> keys.add(key));
                if (journal.isOpen()) {
                    journal.add(key);
                }
                continue;
            }
            int reader = action == 6 ? 0 : action < 9 ? 1 : 2;
            Page<Integer> page = read(cursors[reader], 1 + random.nextInt(4));
            cursors[reader] = page.next();
            owed.get(reader).removeIf(key -> page.reset() || page.keys().contains(key));
            if (!page.more() && !page.reset()) {
                assertThat(owed.get(reader)).isEmpty();
                drained++;
            }
        }
        assertThat(drained).isGreaterThan(1_000);
    }
}
