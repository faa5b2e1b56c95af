package io.braid.cli.features;

import io.braid.broker.handler.MetadataFeature;
import io.braid.controller.MetadataVersion;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** The {@code braid features} command group. */
@Command(
        name = "features",
        description = "Show and upgrade feature levels (metadata.version).",
        subcommands = {FeaturesDescribeCommand.class, FeaturesUpgradeCommand.class})
public final class FeaturesCommand {
    private FeaturesCommand() {}

    /**
     * Returns the features in name order, with Braid's levels as {@code metadata.version}. A broker reports them under
     * another name if the user has set a client id.
     */
    static <T> Map<String, T> withBraidLevels(Map<String, T> reported) {
        Map<String, T> features = new TreeMap<>(reported);
        T levels = features.remove(MetadataFeature.BRAID_NAME);
        if (levels != null) {
            features.put(MetadataVersion.FEATURE, levels);
        }
        return features;
    }
}
