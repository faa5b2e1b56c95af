package io.braid.cli.features;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.protocol.json.Fields;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import picocli.CommandLine.Command;

@Command(
        name = "describe",
        description = "Show the finalized level of each feature and the range that the responding broker supports.")
final class FeaturesDescribeCommand extends ClientCommand {

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        FeatureMetadata features = admin.describeFeatures().featureMetadata().get();
        Map<String, FinalizedVersionRange> finalized = FeaturesCommand.withBraidLevels(features.finalizedFeatures());
        FeaturesCommand.withBraidLevels(features.supportedFeatures()).forEach((name, range) -> {
            FinalizedVersionRange now = finalized.get(name);
            Fields line = Fields.of("feature", name)
                    .with("level", now == null ? 0 : now.maxVersionLevel())
                    .with("min", range.minVersion())
                    .with("max", range.maxVersion());
            print(line);
        });
    }
}
