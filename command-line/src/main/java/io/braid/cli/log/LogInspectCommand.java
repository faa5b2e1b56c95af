package io.braid.cli.log;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Fields;
import io.braid.log.inspect.InspectedCheckpoint;
import io.braid.log.inspect.InspectedEntry;
import io.braid.log.inspect.InspectedObject;
import io.braid.log.inspect.InspectedSegment;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "inspect",
        description =
                "Print checkpoints, segments and archived objects, and with --entries or a filter, local entries too.",
        sortOptions = false)
final class LogInspectCommand implements Callable<Integer> {

    @Option(names = "--entries", description = "Also print the entries of each segment.")
    private boolean entries;

    @Option(
            names = "--partition",
            paramLabel = "[TOPIC-ID-]N",
            description = "Only entries of partition N, optionally restricted to the topic with this id.")
    private String partition;

    @Option(names = "--from-lsn", paramLabel = "LSN", description = "Only entries at or after this LSN.")
    private Long fromLsn;

    @Option(names = "--max", paramLabel = "N", description = "Print at most N entries.")
    private Long max;

    @Option(names = "--records", description = "Also print the records of each batch.")
    private boolean records;

    @Mixin
    private LogOptions options = new LogOptions();

    private final Console console;
    private LogLines lines;
    private Uuid topic;
    private int number = -1;
    private long printed;

    LogInspectCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        lines = new LogLines(console, options.json());
        entries |= records || partition != null || fromLsn != null || max != null;
        parsePartition();
        List<Path> directories = options.shards();
        options.locked(() -> {
            for (Path directory : directories) {
                Map<String, Object> line = new LinkedHashMap<>();
                line.put("shard", directory.getFileName().toString());
                line.put("directory", directory.toString());
                lines.print("shard", line);
                LogInspection.inspect(directory, new PrintingVisitor());
            }
        });
        return ExitCode.DONE;
    }

    private void parsePartition() {
        if (partition == null) {
            return;
        }
        int dash = partition.lastIndexOf('-');
        try {
            topic = dash > 0 ? Uuid.fromString(partition.substring(0, dash)) : null;
            number = Integer.parseInt(partition.substring(dash + 1));
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--partition " + partition + " is not N or TOPIC-ID-N");
        }
    }

    private boolean matches(InspectedEntry entry) {
        return entries
                && (fromLsn == null || entry.lsn() >= fromLsn)
                && (number < 0 || (entry.partition() == number && entry.batch().isPresent()))
                && (topic == null || topic.equals(entry.topicId()))
                && (max == null || printed < max);
    }

    /** Prints the items that match the filters. */
    private final class PrintingVisitor implements LogVisitor {
        @Override
        public void onCheckpoint(InspectedCheckpoint checkpoint) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("file", name(checkpoint.file()));
            line.put("lsn", checkpoint.lsn());
            line.put("partitions", checkpoint.partitions());
            line.put("producers", checkpoint.producers());
            line.put("leaderEpochs", checkpoint.leaderEpochs());
            line.put("bytes", checkpoint.fileBytes());
            lines.print("checkpoint", line);
        }

        @Override
        public void onManifest(Path file, long next, int rewrittenSegments) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("file", name(file));
            line.put("next", next);
            line.put("rewrittenSegments", rewrittenSegments);
            lines.print("manifest", line);
        }

        @Override
        public void onArchive(String catalog, long endLsn, long frontierLsn) {
            lines.print("archive", Fields.of("catalog", catalog, "endLsn", endLsn, "frontierLsn", frontierLsn));
        }

        @Override
        public void onObject(InspectedObject object) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("name", object.name());
            line.put("compacted", object.compacted());
            line.put("inUse", object.inUse());
            line.put("firstLsn", object.firstLsn());
            line.put("endLsn", object.endLsn());
            line.put("storedBytes", object.storedBytes());
            line.put("dataBytes", object.dataBytes());
            line.put("indexBytes", object.indexBytes());
            lines.print("object", line);
        }

        @Override
        public void onEntry(InspectedEntry entry) {
            if (matches(entry)) {
                printed++;
                lines.entry(entry);
                if (records) {
                    entry.batch().ifPresent(lines::records);
                }
            }
        }

        @Override
        public void onSegment(InspectedSegment segment) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("file", name(segment.file()));
            line.put("state", segment.state());
            line.put("ordinal", segment.ordinal());
            line.put("firstLsn", segment.firstLsn());
            line.put("endLsn", segment.endLsn());
            line.put("entries", segment.entries());
            line.put("batches", segment.batches());
            line.put("records", segment.records());
            line.put("partitions", segment.partitions());
            line.put("bytes", segment.fileBytes());
            line.put("liveBytes", segment.liveBytes());
            line.put("deadBytes", segment.deadBytes());
            line.put("problems", segment.problems());
            lines.print("segment", line);
        }

        @Override
        public void onProblem(LogProblem problem) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("file", name(problem.file()));
            line.put("position", problem.position());
            line.put("what", problem.what());
            lines.print("problem", line);
        }

        private String name(Path file) {
            return file.getFileName().toString();
        }
    }
}
