package io.braid.cli.restore;

import io.braid.broker.operator.ListRestoresRequest;
import io.braid.broker.operator.RestoresResponse;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.OperatorException;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.config.RestoreSpec;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiMessage;

/** Base class of the commands that wait for a restore and print its state. */
abstract class RestoreWatch extends OperatorCommand {
    /** A broker may read the metadata of every restore point before it responds. */
    private static final Duration MAX_WAIT = Duration.ofHours(1);

    private static final long POLL_MS = 100;
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    static Restore request(OperatorClient client, ApiMessage request) {
        return client.sendOnce(request, RestoresResponse.class, MAX_WAIT)
                .restores()
                .get(0);
    }

    static List<Restore> list(OperatorClient client) {
        return client.send(new ListRestoresRequest(), RestoresResponse.class).restores();
    }

    /** Shows the progress until the restore has ended or an attempt has failed, and then prints its state. */
    final Restore await(OperatorClient client, Restore started) {
        Restore restore = started;
        long shownNs = System.nanoTime();
        while (restore.isRunning() && restore.error().isEmpty()) {
            if (System.nanoTime() - shownNs >= PROGRESS_INTERVAL_NS) {
                shownNs = System.nanoTime();
                RestoreProgress progress = restore.progress();
                note(String.format(
                        Locale.ROOT,
                        "%s: read %,d of %,d shards, copied %,d MiB",
                        state(restore),
                        progress.shardsDone(),
                        progress.shards(),
                        progress.copiedBytes() >> 20));
            }
            KafkaFutures.pause(POLL_MS);
            try {
                restore = list(client).stream()
                        .filter(one -> one.id() == started.id())
                        .findFirst()
                        .orElse(restore);
            } catch (OperatorException e) {
                throw new OperatorException(
                        e.getMessage() + "; the cluster continues the restore, so run the command again to follow it",
                        e);
            }
        }
        show(restore, state(restore));
        return restore;
    }

    final void note(String line) {
        console.err().println(line);
        console.err().flush();
    }

    static String state(Restore restore) {
        if (restore.isRunning() && !restore.error().isEmpty()) {
            return "stuck";
        }
        return restore.phase() == Restore.Phase.DONE && restore.progress().omissions() > 0
                ? "incomplete"
                : restore.phase().name().toLowerCase(Locale.ROOT);
    }

    /** Prints a restore, and its omissions and error on standard error. */
    final void show(Restore restore, String state) {
        RestoreSpec spec = restore.spec();
        RestoreProgress progress = restore.progress();
        print(Fields.of("restore", restore.name())
                .with("state", state)
                .with(spec.scope().prefixed() ? "prefix" : "topic", spec.scope().name())
                .with("to", spec.target())
                .with("shards", spec.shards())
                .with("point", restore.point())
                .with("topics", progress.topics())
                .with("skipped", progress.skippedTopics())
                .with("omitted", progress.omissions())
                .with("offsets", progress.groupOffsets())
                .with("bytes", progress.copiedBytes())
                .with("downloaded", progress.downloadedBytes()));
        flush();
        progress.examples().forEach(console::error);
        if (!restore.error().isEmpty()) {
            console.error(restore.error());
        }
    }
}
