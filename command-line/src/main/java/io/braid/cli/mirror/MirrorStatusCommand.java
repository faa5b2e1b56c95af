package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Show a link's lag, its stopped and lagging partitions, and the items that it cannot copy.",
            "Exits with 0 only if this cluster has all topics, records and group offsets that the link has seen at the source."
        })
final class MirrorStatusCommand extends LinkCommand {

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Show up to N partitions: stopped ones first, then by lag. Default: 20.")
    private int partitions = 20;

    @Override
    protected void run() {
        if (partitions < 0 || partitions > DescribeMirrorsRequest.MAX_PARTITIONS) {
            throw CliException.usage("--partitions must be from 0 to " + DescribeMirrorsRequest.MAX_PARTITIONS);
        }
        call(client -> {
            MirrorStatus status = client.mirror(link, partitions);
            if (json()) {
                console.line(Json.of(StatusLines.document(status)));
            } else {
                StatusLines.lines(status, System.currentTimeMillis()).forEach(console::line);
            }
            if (!status.problems().isEmpty()) {
                fail("the copy is incomplete: " + String.join("; ", status.problems()));
            }
        });
    }
}
