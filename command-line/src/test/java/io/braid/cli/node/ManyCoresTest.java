package io.braid.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.Main;
import java.io.BufferedReader;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a small node as in a container without a CPU limit, on a machine with 64 cores. */
@Timeout(300)
class ManyCoresTest {
    private static final int HEAP_MIB = 256;
    private static final int DIRECT_MIB = 128;

    /** The memory for the JVM that docs/guides/sizing.md specifies. */
    private static final int OVERHEAD_MIB = 256 + HEAP_MIB / 16;

    @Test
    void threadsAndBuffersFitIntoTheDocumentedLimit(@TempDir Path data) throws Exception {
        Process node = start(data);
        try (BufferedReader out = node.inputReader(StandardCharsets.UTF_8)) {
            String ready = out.lines()
                    .filter(line -> line.startsWith("braid ready "))
                    .findFirst()
                    .orElseThrow();
            int port = (int) number(ready, " kafka=\\S+:(\\d+)");
            String bootstrap = "--bootstrap=127.0.0.1:" + port;
            assertThat(CommandLineRun.withInput("first\n", "produce", "t", bootstrap)
                            .code())
                    .isZero();

            // Each connection gets the next event loop, and each large compressed batch the next checker.
            ProduceRequestData request = compressedProduce();
            for (int i = 0; i < 64; i++) {
                try (RawConnection connection = new RawConnection(port)) {
                    ProduceResponseData response = connection.call(ApiKeys.PRODUCE, 9, request);
                    assertThat(response.responses()
                                    .iterator()
                                    .next()
                                    .partitionResponses()
                                    .get(0)
                                    .errorCode())
                            .isZero();
                }
            }

            URI metrics = URI.create("http://127.0.0.1:" + number(ready, " admin=\\S+:(\\d+)") + "/metrics");
            try (InputStream in = metrics.toURL().openStream()) {
                String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                assertThat(number(text, "\njvm_threads_peak\\w* (\\d+)")).isLessThan(100);
            }
            Path status = Path.of("/proc/" + node.pid() + "/status");
            if (Files.exists(status)) {
                assertThat(number(Files.readString(status), "RssAnon:\\s+(\\d+) kB") >> 10)
                        .isLessThan(HEAP_MIB + OVERHEAD_MIB);
            }
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static Process start(Path data) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:ActiveProcessorCount=64",
                "-XX:+UseG1GC",
                "-Xms" + HEAP_MIB + "m",
                "-Xmx" + HEAP_MIB + "m",
                "-XX:+AlwaysPreTouch",
                "-XX:MaxDirectMemorySize=" + DIRECT_MIB + "m",
                "-XX:TieredStopAtLevel=1"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("--add-.*|-Dchronicle.*|-Dio.netty.tryRefl.*"))
                .forEach(command::add);
        command.addAll(List.of(Main.class.getName(), "start"));
        TestNode.config(data, "shards.per.pool", "1")
                .forEach((key, value) -> command.add("--set=" + key + "=" + value));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("MALLOC_ARENA_MAX", "4"); // as in bin/braid
        return builder.start();
    }

    private static ProduceRequestData compressedProduce() {
        MemoryRecords records =
                MemoryRecords.withRecords(Compression.gzip().build(), new SimpleRecord(new byte[1 << 20]));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    private static long number(String text, String pattern) {
        Matcher match = Pattern.compile(pattern).matcher(text);
        assertThat(match.find()).as(pattern).isTrue();
        return Long.parseLong(match.group(1));
    }
}
