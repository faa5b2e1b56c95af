package io.braid.broker.archive.fence;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The claims in a cluster's metadata: the last claim of each broker's recent runs, with the URL of its store. The resource
 * names contain the cluster id, so a restored cluster starts without claims. Pure.
 */
record ClaimHistory(ClusterImage image) {
    static final int MAX_RUNS = 16;
    private static final int FIRST_CLAIMS = 5;
    private static final String TERM = "term";
    private static final String DIRECTORY = "directory";

    /** Returns the prefix of the claims in the store. */
    String prefix() {
        return image.clusterId() + "/writers/";
    }

    long term() {
        return Long.parseLong(config(TERM).getOrDefault(TERM, "0"));
    }

    /** Returns whether only another copy of the cluster can have made a claim, provided that the image is newer than the claim. */
    boolean isForeign(Claim claim) {
        List<Claim> runs = runs(claim.broker());
        boolean forgotten = runs.size() >= MAX_RUNS
                && claim.generation() < runs.get(runs.size() - 1).generation();
        return claim.term() > term()
                || (claim.term() == term()
                        && !forgotten
                        && runs.stream()
                                .noneMatch(own -> own.run() == claim.run() && own.generation() >= claim.generation()));
    }

    /** Returns whether a broker has made so few claims that the cluster's other brokers may still be starting. */
    boolean isNew(int broker) {
        return next(broker, 0).generation() <= FIRST_CLAIMS;
    }

    Optional<String> lastUrl(int broker) {
        return runs(broker).stream()
                .findFirst()
                .map(last -> config(String.valueOf(broker)).get(last.name()));
    }

    Claim next(int broker, long run) {
        return new Claim(
                broker,
                term(),
                runs(broker).stream().findFirst().map(Claim::generation).orElse(0L) + 1,
                run,
                0);
    }

    /** Returns the command that records a claim. It removes only older claims, so it does no harm if it is applied late. */
    Command add(Claim claim, String url) {
        List<ConfigChange.Operation> operations =
                new ArrayList<>(List.of(ConfigChange.Operation.set(claim.name(), url)));
        int otherRuns = 0;
        for (Claim old : runs(claim.broker())) {
            if (old.run() == claim.run() || ++otherRuns >= MAX_RUNS) {
                operations.add(ConfigChange.Operation.delete(old.name()));
            }
        }
        return change(String.valueOf(claim.broker()), operations);
    }

    /** Returns whether a claim has reached a directory store. A claim in the metadata alone does not prove that. */
    boolean hasUsedDirectory() {
        return !config(DIRECTORY).isEmpty();
    }

    Command useDirectory() {
        return change(DIRECTORY, List.of(ConfigChange.Operation.set("used", "true")));
    }

    Command startTerm(long term) {
        return change(TERM, List.of(ConfigChange.Operation.set(TERM, String.valueOf(term))));
    }

    /** Returns a command without effect, after which the image has all earlier changes. */
    Command barrier() {
        return change(TERM, List.of());
    }

    /** Returns a broker's claims, newest first. */
    private List<Claim> runs(int broker) {
        return config(String.valueOf(broker)).keySet().stream()
                .flatMap(name -> Claim.parse(name).stream())
                .sorted(Comparator.comparingLong(Claim::generation).reversed())
                .toList();
    }

    Map<String, String> config(String name) {
        return image.config(ConfigResourceType.STORE_CLAIMS, prefix() + name);
    }

    private Command change(String name, List<ConfigChange.Operation> operations) {
        return new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.STORE_CLAIMS, prefix() + name, false, operations)), false);
    }
}
