package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorException;
import io.braid.image.config.TopicScope;
import io.braid.image.link.Promotion;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "promote",
        description = {
            "Make mirrored topics writable. Stop their producers and consumers at the source first.",
            "Waits until this cluster has all topics, records and group offsets, no transaction is open, no group consumes"
                    + " the topics at the source, and no producer has written for mirror.promotion.quiet.ms. The promotion continues if this command ends."
        })
final class MirrorPromoteCommand extends LinkCommand {

    private static final long POLL_MS = 200;
    private static final long PRINT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /** How long a promotion may be absent from the status, because another broker's metadata may lag. */
    private static final long MAX_ABSENCE_NS = TimeUnit.SECONDS.toNanos(5);

    @Mixin
    private ScopeOptions topics = new ScopeOptions();

    @Option(
            names = "--force",
            description = "Do not wait, because the source is lost or you accept a gap. Aborts open transactions, and"
                    + " reports the topics, records and offsets that may be missing.")
    private boolean force;

    @Option(names = "--cancel", description = "Cancel the promotions of these topics that are still waiting.")
    private boolean cancel;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the topics to become writable, such as 90 or 10m. Default: 5m.")
    private Duration timeout = Duration.ofMinutes(5);

    private long promotionId;
    private long deadlineNs;
    private String shown = "";
    private long shownNs = System.nanoTime();

    @Override
    protected void run() {
        TopicScope scope = topics.scope();
        if (timeout.toSeconds() < 1) {
            throw CliException.usage("--timeout must be at least 1");
        }
        if (cancel && force) {
            throw CliException.usage("specify --force or --cancel, not both");
        }
        if (cancel) {
            call(client -> {
                // The broker warns if it has found no promotion to cancel.
                List<String> warnings = alter(client, AlterMirrorRequest.cancelPromotion(link, scope))
                        .warnings();
                if (warnings.isEmpty()) {
                    print("canceled", "canceled the promotion of " + ScopeOptions.describe(scope), List.of());
                } else {
                    print("unchanged", "canceled nothing", List.of());
                }
            });
            return;
        }
        deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                call(client -> promote(client, scope));
                return;
            } catch (CliException e) {
                // The promotion survives the failure of a broker, so the command connects again.
                if (promotionId == 0 || !(e.getCause() instanceof OperatorException)) {
                    throw e;
                }
                awaitNextPoll("promoting " + ScopeOptions.describe(scope) + ": " + e.getMessage());
            }
        }
    }

    private void promote(OperatorClient client, TopicScope scope) {
        if (promotionId == 0) {
            StatusLines.driver(client.mirror(link, 0)).notes().forEach(note -> console.error(StatusLines.text(note)));
            promotionId = alter(client, AlterMirrorRequest.promote(link, scope, force))
                    .promotionId();
        }
        if (promotionId == 0) {
            print("promoted", "already promoted: " + ScopeOptions.describe(scope), List.of());
            return;
        }
        for (long seenNs = System.nanoTime(); System.nanoTime() - seenNs < MAX_ABSENCE_NS; ) {
            MirrorStatus status = client.mirror(link, 0);
            Optional<Promotion> promotion = status.promotion(promotionId);
            if (promotion.isEmpty()) {
                awaitNextPoll(shown);
            } else if (promotion.get().done()) {
                print(
                        "promoted",
                        StatusLines.progress(status, promotion.get()) + "; clients can now write here",
                        promotion.get().report());
                return;
            } else {
                awaitNextPoll(StatusLines.progress(status, promotion.get()));
                seenNs = System.nanoTime();
            }
        }
        throw CliException.failed("the promotion was canceled or replaced; see braid mirror status " + link);
    }

    private void awaitNextPoll(String progress) {
        long nowNs = System.nanoTime();
        if (nowNs - deadlineNs >= 0) {
            throw CliException.failed("timed out while " + (progress.isEmpty() ? "promoting" : progress)
                    + "; the promotion continues, so run this command again to wait for it, or add --cancel");
        }
        if (!progress.equals(shown) && nowNs - shownNs >= PRINT_INTERVAL_NS) {
            console.error(progress);
            shown = progress;
            shownNs = nowNs;
        }
        KafkaFutures.pause(POLL_MS);
    }

    private void print(String outcome, String text, List<String> report) {
        print(Fields.of("link", link).with("outcome", outcome).with("report", report), text, report);
    }
}
