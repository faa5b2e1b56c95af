package io.braid.perf.scaling;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.TimeLimit.StepFailed;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs each system in turn at each topic count.
 *
 * @param drivers the systems, starting with Braid
 * @param settings Braid's settings as KEY=VALUE, whose durability the peers match
 * @param out receives the result lines
 * @param err receives the progress, and finally the tables
 */
record PeerSeries(List<PeerDriver> drivers, SeriesPlan plan, List<String> settings, PrintWriter out, PrintWriter err) {

    /** Returns false if a step failed. Exceeding the time limit is a result rather than a failure, except in a read. */
    boolean run(Path directory) throws IOException, InterruptedException {
        boolean good = true;
        StringBuilder tables = new StringBuilder();
        for (int topics : plan.counts()) {
            List<Map<String, Object>> results = new ArrayList<>();
            for (PeerDriver driver : drivers) {
                ResultLine line = new ResultLine("peers")
                        .put("broker", driver.name())
                        .put("partitions", topics)
                        .put("recordBytes", plan.recordBytes())
                        .put("settings", settings);
                good &= run(driver, topics, directory.resolve(driver.name() + "-" + topics), line);
                line.print(out);
                results.add(ResultLine.parse(line.text()));
            }
            tables.append('\n').append(PeerTable.of(topics, results));
        }
        err.append(tables).flush();
        return good;
    }

    private boolean run(PeerDriver driver, int topics, Path directory, ResultLine line)
            throws IOException, InterruptedException {
        Peer.Setup setup =
                new Peer.Setup(driver.lib(), Files.createDirectory(directory), settings.contains("flush=group"));
        String prefix = driver.name() + " with " + topics + " topics: ";
        try (LocalCluster node = driver.peer().node(setup).killOnExit()) {
            new PeerRun(driver.peer(), node, plan, topics, line, message -> err.println(prefix + message)).run();
            return true;
        } catch (StepFailed e) {
            line.put("stopped", e.step() + " failed: " + e.getMessage());
            // A reader waits for a lost record until the timeout.
            return e.timedOut() && !e.step().startsWith(PeerRun.READING);
        }
    }
}
