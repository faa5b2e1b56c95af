package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("smoke")
class ChunksTest {
    @Test
    void groupsKeepTheOrderAndFitOneRequest() {
        List<List<Integer>> chunks = Stream.of(1, 9_999, 1, 10_000, 4_000, 4_000, 4_000)
                .map(size -> Collections.nCopies(size, size))
                .toList();

        List<List<Integer>> requests =
                Chunks.grouped(chunks).stream().map(Chunks::joined).toList();

        assertThat(requests).map(List::size).containsExactly(10_000, 1, 10_000, 8_000, 4_000);
        assertThat(Chunks.joined(requests)).isEqualTo(Chunks.joined(chunks));
    }
}
