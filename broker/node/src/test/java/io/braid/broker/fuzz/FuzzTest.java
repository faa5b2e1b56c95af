package io.braid.broker.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The short fuzzing run: a fixed seed and a fixed number of cases. {@code tests/fuzz.sh} runs longer. */
class FuzzTest {
    private static final long SEED = 1;
    private static final int CASES = 280;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void generatedInputCausesNoInternalErrorAndTheNodeKeepsServing(@TempDir Path directory) throws Exception {
        Findings findings = new Findings(SEED, System.out);
        Fuzzer fuzzer = new Fuzzer(directory, SEED, findings);

        fuzzer.run(0, (caseNumber, steady) -> caseNumber < CASES);

        assertEquals(List.of(), findings.reports());
        for (String target : List.of(
                "PRODUCE",
                "METADATA",
                "GET /v1/topics/{topic}/records",
                "POST /v1/stream",
                "GET /v1/stream",
                "HTTP/2",
                "MQTT SUBACK",
                "MQTT PUBLISH",
                "MQTT PUBREC",
                "configuration file")) {
            assertTrue(
                    fuzzer.coverage().accepted(target) > 0,
                    "no input got past validation: " + target + " in " + fuzzer.coverage());
        }
    }
}
