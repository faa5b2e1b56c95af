package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.console.Progress;
import io.braid.cli.mirror.verify.Difference;
import io.braid.cli.mirror.verify.Totals;
import io.braid.cli.mirror.verify.Verification;
import io.braid.cli.units.Units;
import io.braid.image.TopicScope;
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
        },
        sortOptions = false)
final class MirrorVerifyCommand extends ConsoleCommand {

    @Mixin
    private LinkName name = new LinkName();

    @Mixin
    private ScopeOptions topics = new ScopeOptions();

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            converter = Units.Seconds.class,
            description = "How long to wait for a lagging copy before it counts as a difference. Default: 30.")
    private int waitSeconds = 30;

    @Mixin
    private TargetOptions.WithSource target = new TargetOptions.WithSource();

    @Override
    protected void run() throws InterruptedException {
        String link = name.get();
        TopicScope scope = topics.scope();
        if (waitSeconds < 0) {
            throw CliException.usage("--wait must not be negative");
        }
        target.call(console, client -> {
            MirrorStatus status = client.mirror(link, DescribeMirrorsRequest.MAX_PARTITIONS);
            ClientOptions original = source.client(source.named().orElse(status.bootstrapServers()));
            Duration wait = Duration.ofSeconds(status.state() == MirrorStatus.State.PAUSED ? 0 : waitSeconds);
            Report report = new Report();
            Totals totals;
            try (report;
                    Verification verification = new Verification(original, target.client(console), wait, report)) {
                totals = new LinkTopics(client, status, scope, wait, verification, report).verify(original);
            }
            summarize(link, totals, report.differences);
        });
    }

    private void summarize(String link, Totals totals, long differences) {
        if (totals.topics() == 0 && differences == 0) {
            throw CliException.failed("nothing was compared, because no topic of link " + link
                    + " matches; check the selection and your permissions on both clusters");
        }
        Map<String, Object> fields = Fields.of("link", link)
                .with("topics", totals.topics())
                .with("partitions", totals.partitions())
                .with("equal-records", totals.records())
                .with("compacted-records", totals.compacted())
                .with("differences", differences);
        target.print(console, fields, Fields.text(fields));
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
            target.print(console, fields, text);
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
