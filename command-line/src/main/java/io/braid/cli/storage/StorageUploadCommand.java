package io.braid.cli.storage;

import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.StorageStatus;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "upload",
        description = "Upload the records that have been written so far, and wait until they are archived.")
final class StorageUploadCommand extends OperatorCommand {
    private static final long POLL_MS = 250;

    /** The request is repeated, because a new leader does not know about it. */
    private static final int POLLS_PER_UPLOAD = 40;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for the uploads; 0 only starts them. Default: 300.")
    private Duration wait = Duration.ofMinutes(5);

    /** The end of each shard's log when its leader first reported. */
    private final Map<Integer, Long> targets = new HashMap<>();

    @Override
    protected void check() {
        if (wait.isNegative()) {
            throw CliException.usage("--wait must be at least 0");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        long deadlineNs = System.nanoTime() + wait.toNanos();
        for (int poll = 0; ; poll++) {
            StorageStatus status = StorageCommand.request(
                    client, poll % POLLS_PER_UPLOAD == 0 ? OperatorApis.UPLOAD_SHARDS : OperatorApis.DESCRIBE_STORAGE);
            boolean archived = isArchived(status);
            if (archived || wait.isZero()) {
                print(Fields.of("upload", archived ? "complete" : "started")
                        .with("shards", status.shards().size()));
                return;
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                status.problems().forEach(console::error);
                fail("the uploads did not finish within " + wait.toSeconds()
                        + " s, and continue in the background; see braid storage status");
                return;
            }
            KafkaFutures.pause(POLL_MS);
        }
    }

    private boolean isArchived(StorageStatus status) {
        status.shards().forEach(one -> targets.putIfAbsent(one.shard(), one.endLsn()));
        return status.complete()
                && status.shards().stream()
                        .allMatch(one -> one.pendingBytes() == 0 || one.archivedLsn() >= targets.get(one.shard()));
    }
}
