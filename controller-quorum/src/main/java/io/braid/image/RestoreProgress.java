package io.braid.image;

import java.util.List;
import java.util.stream.Stream;

/**
 * The totals of a restore's latest attempt.
 *
 * @param topics the topics that are being restored
 * @param skippedTopics the selected topics that exist and stay unchanged
 * @param shards the shards of the restore point that hold the records
 * @param copiedBytes the size of the appended batches, without those that an earlier attempt appended
 * @param omissions the number of topics, partitions and groups that could not be restored
 * @param examples descriptions of the first omissions, or warnings if the restore has not started
 */
public record RestoreProgress(
        int topics,
        int skippedTopics,
        int shardsDone,
        int shards,
        long copiedBytes,
        long downloadedBytes,
        long groupOffsets,
        long omissions,
        List<String> examples) {
    public RestoreProgress {
        examples = List.copyOf(examples);
    }

    public static RestoreProgress planned(int topics, int skippedTopics) {
        return planned(topics, skippedTopics, List.of());
    }

    public static RestoreProgress planned(int topics, int skippedTopics, List<String> warnings) {
        return new RestoreProgress(topics, skippedTopics, 0, 0, 0, 0, 0, 0, warnings);
    }

    public RestoreProgress withOmission(String description) {
        List<String> all =
                Stream.concat(examples.stream(), Stream.of(description)).toList();
        return new RestoreProgress(
                topics,
                skippedTopics,
                shardsDone,
                shards,
                copiedBytes,
                downloadedBytes,
                groupOffsets,
                omissions + 1,
                all);
    }
}
