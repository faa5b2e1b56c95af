package io.braid.perf.mirror;

import io.braid.perf.nodes.BraidNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Copies with a mirror link, which runs inside the target's brokers. Stateless. */
final class LinkCopier implements Copier {

    @Override
    public String name() {
        return "link";
    }

    @Override
    public void start(String source, String target) throws IOException, InterruptedException {
        BraidNodes.run(
                        Duration.ofMinutes(1),
                        List.of("mirror", "create", "perf", "--from", source, "--bootstrap", target))
                .orThrow("cannot create the link");
    }

    @Override
    public List<Long> pids() {
        return List.of();
    }

    @Override
    public void close() {}
}
