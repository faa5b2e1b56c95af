package io.braid.cli.backup;

import io.braid.broker.archive.backup.SecondStore;
import io.braid.broker.archive.point.CopyReports;
import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.ErasureLedger;
import io.braid.broker.archive.point.PointCopy;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.archive.store.ObjectStores;
import io.braid.broker.config.PointRetention;
import io.braid.broker.config.value.StoreUrl;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "copy",
        description = "Copy restore points to a second store, skipping the objects that it has. No cluster is needed.",
        sortOptions = false)
final class CopyCommand extends ConsoleCommand {
    @Parameters(paramLabel = "POINT", arity = "0..1", description = "The restore point. Default: all, newest first.")
    private String point = "";

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(names = "--to", paramLabel = "URL", required = true, description = "The second store.")
    private String url;

    @Option(
            names = "--target-config",
            paramLabel = "FILE",
            description =
                    "A properties file with the remote.storage.s3 keys for --to, which replace all of the node's.")
    private Path targetFile;

    @Option(
            names = "--verify",
            description = "Download the objects that the second store already has, and replace corrupt ones.")
    private boolean verify;

    @Option(
            names = "--expire",
            description =
                    "Then delete old points from the second store, according to the backup keys of --config and --set.")
    private boolean expire;

    @Override
    protected void run() {
        StoreUrl to = SourceOptions.parseUrl("--to", url);
        if (expire && !point.isEmpty()) {
            throw CliException.usage("--expire could delete the point that you copy; omit one of them");
        }
        source.call((config, points) -> {
            try (ObjectStore target = ObjectStores.open(SourceOptions.withS3Keys(config, targetFile), to)) {
                run(points, target, config.remoteStorage().pointRetention());
            }
        });
    }

    private void run(RestorePoints points, ObjectStore target, PointRetention retention) throws IOException {
        PointId selected = points.resolve(point);
        SecondStore second = new SecondStore(target, selected.clusterId());
        second.claim();
        long nowMs = System.currentTimeMillis();
        PointIndex index = PointIndex.list(points.store(), selected.clusterId());
        List<PointId> ids = new ArrayList<>(point.isEmpty() ? index.points() : List.of(selected));
        if (expire) {
            ids.removeAll(SecondStore.tooOld(index, retention, nowMs));
        }
        Collections.reverse(ids);
        new ErasureLedger(points.store(), selected.clusterId()).copyTo(target);
        boolean reported = report(points.store(), second, ids);
        copy(new RestorePoints(NodeRuntime.SYSTEM, points.store(), selected.clusterId()), ids, target);
        if (expire) {
            second.expire(retention, nowMs).stream()
                    .map(PointId::name)
                    .sorted()
                    .forEach(name -> console.line("expired point=" + name));
            // These may have been released at the source long ago.
            PointIndex.list(target, selected.clusterId())
                    .holds()
                    .forEach(hold -> console.line("held point=" + hold.point().name() + " hold=" + hold.name()));
        }
        if (reported) {
            report(points.store(), second, List.of());
        }
    }

    /** Reports the oldest point that the second store has or will receive. A read-only source must not stop the backup. */
    private boolean report(ObjectStore source, SecondStore second, List<PointId> planned) throws IOException {
        long oldestMs = Stream.concat(
                        planned.stream(), PointIndex.list(second.store(), second.clusterId()).all().stream())
                .mapToLong(PointId::timeMs)
                .min()
                .orElse(0);
        try {
            new CopyReports(source, second.clusterId()).save(second.store().toString(), oldestMs);
            return true;
        } catch (StoreException e) {
            console.error("warning: erasures cannot track this second store: " + e.getMessage() + "; allow writes to "
                    + second.clusterId() + "/backups/copies/ in the source");
            return false;
        }
    }

    private void copy(RestorePoints points, List<PointId> ids, ObjectStore target) throws IOException {
        Set<String> suspects = Damage.suspects(target, PointIndex.list(target, points.clusterId()));
        PointIndex index = points.index();
        Path scratch = Files.createTempDirectory("braid-copy");
        int failed = 0;
        try {
            PointCopy copy = new PointCopy(
                    NodeRuntime.SYSTEM,
                    points.store(),
                    target,
                    points.clusterId(),
                    scratch,
                    key -> verify || suspects.contains(key));
            for (PointId id : ids) {
                long before = copy.copiedBytes();
                Damage damage = copy.copy(id, index.holdsOf(id));
                if (damage.isEmpty()) {
                    console.line("copied point=" + id.name() + " newBytes=" + (copy.copiedBytes() - before));
                } else if (!id.equals(ids.get(0)) && !points.ids().contains(id)) {
                    console.line("skipped point=" + id.name() + " reason=expired");
                } else {
                    console.error(damage.describe());
                    failed++;
                }
                console.flush();
            }
        } finally {
            Utils.delete(scratch.toFile());
        }
        if (failed > 0) {
            throw new IOException(failed + " of " + ids.size()
                    + " points are incomplete in the second store; repair the source, and copy again");
        }
    }
}
