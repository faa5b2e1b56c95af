package io.braid.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.HistoryFormat;
import io.braid.chaos.history.Op;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadTest {
    @ParameterizedTest
    @CsvSource({
        "Cannot set a new position without a valid current position, ERROR",
        "No current assignment for partition t-0,                    STUCK",
    })
    void onlyTheKnownRaceOfKafkasConsumerIsAnExpectedIllegalState(String message, Op.Note.Kind kind, @TempDir Path dir)
            throws Exception {
        Path file = dir.resolve("history");
        CompletableFuture<Void> ran = new CompletableFuture<>();
        try (HistoryFile history = new HistoryFile(file)) {
            Workload reader = new TailReader(new Clients(null, history, Map.of()), "member", null, 0) {
                @Override
                protected void run() {
                    ran.complete(null);
                    throw new IllegalStateException(message);
                }
            };
            reader.start();
            ran.get();
            Workload.stopAll(List.of(reader));
        }

        assertThat(Files.readAllLines(file).stream().map(HistoryFormat::parse))
                .singleElement()
                .matches(op -> op instanceof Op.Note note && note.kind() == kind);
    }
}
