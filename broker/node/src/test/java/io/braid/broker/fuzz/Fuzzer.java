package io.braid.broker.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;

/**
 * Runs numbered cases against one node and checks that it stays alive, serves a well-behaved client, reports no internal error, and restarts on its
 * data. Owned by the fuzzing thread.
 */
final class Fuzzer {
    private static final int CASES_PER_RESET = 2000;

    /** Decides before each case whether the run continues. It may block to limit the rate. */
    @FunctionalInterface
    interface Pace {
        boolean continues(long caseNumber, SteadyClient steady) throws IOException, InterruptedException;
    }

    private final Path directory;
    private final long seed;
    private final Findings findings;
    private final Coverage coverage = new Coverage();

    Fuzzer(Path directory, long seed, Findings findings) {
        this.directory = directory;
        this.seed = seed;
        this.findings = findings;
    }

    Coverage coverage() {
        return coverage;
    }

    /** Runs cases from {@code firstCase} on until the pace ends the run or the node exits. Then kills the node and restarts it. */
    void run(long firstCase, Pace pace) throws Exception {
        SteadyClient steady;
        try (FuzzedNode node = new FuzzedNode(directory, findings, MqttCases.SETTINGS)) {
            Admin admin = Admin.create(User.STEADY.clientSettings(node));
            try {
                Resources resources = new Resources(admin);
                steady = new SteadyClient(node, findings);
                try (steady) {
                    runCases(node, resources, steady, firstCase, pace);
                }
            } finally {
                admin.close(Duration.ZERO);
            }
            if (!node.isAlive()) {
                findings.add("the node exited", node.lastLogLines());
            }
        }
        try (FuzzedNode restarted = new FuzzedNode(directory, findings, MqttCases.SETTINGS)) {
            steady.verify(restarted);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            findings.add("the node does not serve its data after a restart", e);
        }
    }

    private void runCases(FuzzedNode node, Resources resources, SteadyClient steady, long firstCase, Pace pace)
            throws Exception {
        HttpCases http = new HttpCases(node, resources, findings, coverage);
        SaslCases sasl = new SaslCases(node, findings, coverage);
        MqttCases mqtt = new MqttCases(node, findings, coverage);
        FileCases files = new FileCases(directory.resolve("files"), findings, coverage);
        try (KafkaCases kafka = new KafkaCases(node, resources, findings, coverage)) {
            for (long number = firstCase; node.isAlive() && pace.continues(number, steady); number++) {
                findings.onCase(number);
                Choices choices = new Choices(seed, number);
                int slot = (int) (number % 20);
                try {
                    if (number % CASES_PER_RESET == CASES_PER_RESET - 1) {
                        resources.resetTopics();
                    }
                    switch (slot) {
                        case 10, 11 -> kafka.sequence(choices);
                        case 12 -> kafka.frame(choices);
                        case 13 -> sasl.run(choices);
                        case 14 -> {
                            http.run(choices);
                            http.read(new Choices(seed, number));
                        }
                        case 15, 16, 17 -> http.run(choices);
                        case 18, 19 -> {
                            files.run(choices);
                            http.stream(new Choices(seed, number));
                            http.http2(new Choices(seed, number));
                        }
                        default -> kafka.single(choices, number / 20 * 10 + slot);
                    }
                    if (number % 4 == 0) {
                        mqtt.run(new Choices(seed, number));
                    }
                } catch (IOException | ExecutionException e) {
                    if (!node.exitsSoon()) {
                        findings.add("a valid connection or request failed", e);
                    }
                }
            }
        }
    }
}
