package io.braid.perf.mirror;

import io.braid.perf.measure.Commands;
import io.braid.perf.nodes.BraidNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Copies with a mirror link, which runs inside the target's brokers. Stateless. */
final class LinkCopier implements Copier {

    @Override
    public String name() {
        return "link";
    }

    @Override
    public void start(String source, String target) throws IOException, InterruptedException {
        Commands.Outcome created = Commands.run(
                Duration.ofMinutes(1),
                List.of(
                        BraidNodes.command().toString(),
                        "mirror",
                        "create",
                        "perf",
                        "--from",
                        source,
                        "--bootstrap",
                        target),
                Map.of("BRAID_BUILD", "off"));
        if (!created.ok()) {
            throw new IOException("cannot create the link: " + created.output());
        }
    }

    @Override
    public List<Long> pids() {
        return List.of();
    }

    @Override
    public void close() {}
}
