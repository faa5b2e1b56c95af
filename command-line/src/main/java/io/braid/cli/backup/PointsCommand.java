package io.braid.cli.backup;

import io.braid.broker.archive.point.RestorePoints;
import io.braid.cli.operator.OperatorCommand;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/** Base class of the commands that reach restore points through a broker, or with {@code --from} directly in a store. */
abstract class PointsCommand extends OperatorCommand {
    @Mixin
    private SourceOptions source = new SourceOptions();

    abstract void run(RestorePoints points) throws IOException;

    @Override
    protected final boolean runWithoutCluster() {
        if (source.isGiven()) {
            source.call((config, points) -> run(points));
        }
        return source.isGiven();
    }
}
