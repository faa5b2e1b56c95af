package io.braid.cli.erase;

import io.braid.broker.config.value.Quantities;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.EraseResponse;
import io.braid.broker.operator.Receipts;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.operator.OperatorClient;
import io.braid.protocol.text.KeyText;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "erase",
        description = {
            "Erase topics or keys from all replicas, backups and standbys by a deadline.",
            "No restore can undo an erasure. braid erasures shows the receipt."
        })
public final class EraseCommand extends ReceiptCommand {
    private static final int SHOWN_KEYS = 3;

    /** Suffices to delete millions of topics. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "The topic, which may already be deleted.")
    private String topic;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Erase all current and deleted topics with this prefix.")
    private String prefix;

    @Mixin
    private KeyOptions keyOptions = new KeyOptions();

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            description = "The time from now, such as 25d. Default: log.erase.deadline.ms.")
    private String deadline;

    @Option(
            names = "--tombstone",
            description = "Leave a record without a value for each key, so that consumers delete their copies.")
    private boolean tombstones;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    private final long id = new SecureRandom().nextLong();
    private List<byte[]> keys;
    private long withinMs;

    @Override
    protected void check() {
        if ((topic == null) == (prefix == null)) {
            throw CliException.usage("specify either a topic or --prefix");
        }
        keys = keyOptions.read();
        try {
            withinMs = deadline == null ? 0 : Math.max(1, Quantities.milliseconds(deadline));
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--deadline " + deadline + " " + e.getMessage());
        }
    }

    @Override
    protected void run(OperatorClient client) {
        EraseResponse plan = client.send(request(true), EraseResponse.class);
        if (tombstones && plan.extent().isEmpty()) {
            throw CliException.usage("the broker's release ignores --tombstone; upgrade it, or omit the option");
        }
        plan.warnings().forEach(warning -> console.error("warning: " + warning));
        Optional<String> matches = Receipts.matches(plan, keys);
        if (dryRun.isSet()) {
            print(
                    Receipts.preview(plan, keys),
                    "This " + Receipts.effect(plan) + firstKeys() + "."
                            + matches.map(text -> " " + text).orElse(""));
            return;
        }
        if (!confirmation.isGiven() && !confirmation.isNeeded()) {
            throw CliException.usage("this " + Receipts.effect(plan) + "; pass --yes to confirm");
        }
        matches.filter(any -> !confirmation.isGiven()).ifPresent(console::error);
        confirmation.require(console, Receipts.effect(plan) + firstKeys());
        EraseResponse started = client.sendOnce(request(false), EraseResponse.class, TIMEOUT);
        started.warnings().stream()
                .filter(warning -> !plan.warnings().contains(warning))
                .forEach(warning -> console.error("warning: " + warning));
        show(client, started.receipt().orElseThrow(), started.extent());
    }

    /** Lets a person check how the file was read. The output of a script with --yes has no keys. */
    private String firstKeys() {
        return keys.isEmpty()
                ? ""
                : ". The keys are "
                        + keys.stream().limit(SHOWN_KEYS).map(KeyText::quote).collect(Collectors.joining(", "))
                        + (keys.size() > SHOWN_KEYS ? " and more" : "");
    }

    private EraseRequest request(boolean validateOnly) {
        return new EraseRequest(
                id, topic == null ? prefix : topic, topic == null, keys, withinMs, validateOnly, tombstones);
    }
}
