package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.wire.RecordPattern;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf archive size}. */
@Command(name = "size", description = "Compare the stored size of single-record JSON batches with their produced size.")
final class SizeCommand extends ArchiveBenchmark {
    private static final int BATCHES_PER_REQUEST = 2_000;
    private static final long FIRST_PRODUCER_ID = 1L << 40;
    private static final int REPORT_INTERVAL_MS = 60_000;
    private static final List<String> STATES = List.of("idle", "moving", "charging", "maintenance");

    @Option(names = "--partitions", description = "Number of devices, each with a partition and a producer id.")
    private int partitions = 50_000;

    @Option(names = "--records", description = "Records per device.")
    private int records = 5;

    private final SplittableRandom random = new SplittableRandom(1);
    private long producedBytes;

    @Override
    void measure(ResultLine line) throws Exception {
        createNodes(1);
        nodes.start(1, true, Map.of(UPLOAD_INTERVAL, "10000", "remote.storage.compression", "zstd"));
        Fleet fleet = nodes.fleet("devices", partitions, RecordPattern.MIN_VALUE_BYTES, Map.of());
        nodes.steps.run("writing records", (long) partitions * records, () -> {
            for (int sequence = 0; sequence < records; sequence++) {
                writeRound(fleet, sequence);
            }
        });
        nodes.awaitUploads();
        long storedBytes = nodes.metrics().storedBytes();
        line.put("partitions", partitions)
                .put("records", fleet.records())
                .put("producedBytes", producedBytes)
                .put("storedBytes", storedBytes)
                .put("sizeOfProduced", (double) storedBytes / producedBytes);
    }

    private void writeRound(Fleet fleet, int sequence) throws InterruptedException {
        for (int first = 0; first < partitions; first += BATCHES_PER_REQUEST) {
            List<MemoryRecords> batches = IntStream.range(first, Math.min(partitions, first + BATCHES_PER_REQUEST))
                    .mapToObj(device -> report(device, sequence))
                    .toList();
            producedBytes +=
                    batches.stream().mapToLong(MemoryRecords::sizeInBytes).sum();
            fleet.write(first, batches);
        }
    }

    /** Returns a device's report. Its event id and readings are random, so that it does not compress unrealistically well. */
    private MemoryRecords report(int device, int sequence) {
        long timeMs = System.currentTimeMillis() - random.nextInt(REPORT_INTERVAL_MS);
        String id = "device-" + device;
        String json = "{\"eventId\":\"" + new UUID(random.nextLong(), random.nextLong())
                + "\",\"deviceId\":\"" + id
                + "\",\"time\":\"" + Instant.ofEpochMilli(timeMs)
                + "\",\"state\":\"" + STATES.get(random.nextInt(STATES.size()))
                + "\",\"position\":{\"lat\":" + random.nextInt(4_700_000, 5_500_000) / 1e5
                + ",\"lon\":" + random.nextInt(600_000, 1_500_000) / 1e5
                + "},\"temperature\":" + random.nextInt(-100, 400) / 10.0
                + ",\"battery\":" + random.nextInt(101)
                + ",\"rssi\":" + random.nextInt(-110, -40)
                + ",\"firmware\":\"2.4." + device % 7 + "\"}";
        var record = new SimpleRecord(timeMs, Utils.utf8(id), Utils.utf8(json));
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, FIRST_PRODUCER_ID + device, (short) 0, sequence, record);
    }
}
