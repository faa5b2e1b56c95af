package io.braid.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InternalErrorsTest {
    @Test
    void findsFailedRequestsAfterATornLine(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("node-1.log");
        String failed = "level=ERROR event=answer-failed api=79";
        assertThat(InternalErrors.in(log)).isEmpty();

        Files.write(log, List.of("level=ERROR event=topic_file_failed \303", failed), StandardCharsets.ISO_8859_1);

        assertThat(InternalErrors.in(log)).containsExactly(failed);
    }
}
