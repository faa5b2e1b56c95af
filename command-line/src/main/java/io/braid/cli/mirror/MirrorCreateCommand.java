package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.units.Units;
import io.braid.image.MirrorLink;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "create",
        description = {
            "Create a link, which copies topics, their settings, group offsets, ACLs and quotas from a source.",
            "The copies are read-only until you promote them."
        })
final class MirrorCreateCommand extends LinkCommand {

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Copy the topics that start with this prefix; repeatable. Default: all topics.")
    private List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--rate",
            paramLabel = "BYTES",
            converter = Rate.class,
            description = "The maximum bytes per second for the entire cluster, such as 50MiB. Default: unlimited.")
    private long rate = MirrorLink.UNLIMITED;

    /** Converts a rate limit, or "unlimited". Rejects 0, which could be mistaken for a pause. */
    static final class Rate implements CommandLine.ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (text.equals("unlimited")) {
                return MirrorLink.UNLIMITED;
            }
            long rate = new Units.Bytes().convert(text);
            if (rate < 1) {
                throw new CommandLine.TypeConversionException("must be positive, or unlimited");
            }
            return rate;
        }
    }

    @Override
    protected void run() {
        String addresses = source.addresses();
        AlterMirrorRequest request =
                AlterMirrorRequest.create(link, addresses, source.settings(console, addresses), prefixes, rate);
        call(client -> alter(client, request));
        printOutcome(
                "created", Fields.of("link", link), "link " + link + "; follow it with braid mirror status " + link);
    }
}
