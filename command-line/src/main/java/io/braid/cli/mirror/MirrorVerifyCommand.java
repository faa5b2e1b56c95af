package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.cli.mirror.verify.Difference;
import io.braid.cli.mirror.verify.Totals;
import io.braid.cli.mirror.verify.Verification;
import io.braid.image.config.TopicScope;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "verify",
        description = {
            "Compare a link's topics with the source by offset and checksum. The source may be in use.",
            "Reads all records of both clusters, so it needs the source's --command-config. Prints the first"
                    + " difference of each partition, and exits with 0 only if it read everything and found none."
        })
final class MirrorVerifyCommand extends LinkCommand {

    @Mixin
    private ScopeOptions topics = new ScopeOptions();

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for a lagging copy before it counts as a difference. Default: 30.")
    private Duration maxWait = Duration.ofSeconds(30);

    @Override
    protected void run() {
        TopicScope scope = topics.scope();
        if (maxWait.isNegative()) {
            throw CliException.usage("--wait must not be negative");
        }
        call(client -> {
            MirrorStatus status = client.mirror(link, DescribeMirrorsRequest.MAX_PARTITIONS);
            ClientOptions original = source.client(source.named().orElse(status.bootstrapServers()));
            Duration wait = status.state() == MirrorStatus.State.PAUSED ? Duration.ZERO : maxWait;
            Report report = new Report();
            Totals totals;
            try (report;
                    Verification verification = new Verification(original, targetOptions(), wait, report)) {
                totals = new LinkTopics(client, status, scope, wait, verification, report).verify(original);
            }
            summarize(totals, report.differences);
        });
    }

    private void summarize(Totals totals, long differences) {
        if (totals.topics() == 0 && differences == 0) {
            throw CliException.failed("nothing was compared, because no topic of link " + link
                    + " matches; check the selection and your permissions on both clusters");
        }
        print(Fields.of("link", link)
                .with("topics", totals.topics())
                .with("partitions", totals.partitions())
                .with("equal-records", totals.records())
                .with("compacted-records", totals.compacted())
                .with("differences", differences));
        failUnless(differences == 0);
    }

    /** Prints the differences and the progress. */
    private final class Report implements Verification.Listener, AutoCloseable {
        private final Progress progress = Progress.ofWork(console, "records compared");
        private long records;
        long differences;

        @Override
        public void onDifference(Difference difference) {
            differences++;
            Map<String, Object> fields = Fields.of("topic", difference.topic())
                    .with("partition", StatusLines.known(difference.partition()))
                    .with("offset", StatusLines.known(difference.offset()))
                    .with("difference", difference.kind().name().toLowerCase(Locale.ROOT));
            String text = Fields.text(fields) + ": " + difference.message();
            fields.put("message", difference.message());
            progress.close();
            print(fields, text);
            console.flush();
        }

        @Override
        public void onProgress(Totals totals) {
            long now = totals.records();
            progress.add(now - records);
            records = now;
        }

        @Override
        public void close() {
            progress.close();
        }
    }
}
