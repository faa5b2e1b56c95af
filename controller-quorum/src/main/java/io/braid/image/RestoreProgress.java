package io.braid.image;

import java.util.List;

/**
 * The totals of a restore's latest attempt.
 *
 * @param topics the topics that are being restored
 * @param skippedTopics the selected topics that exist and stay unchanged
 * @param shards the shards of the restore point that hold the records
 * @param copiedBytes the size of the appended batches, without those that an earlier attempt appended
 * @param omissions the number of topics, partitions and groups that could not be restored
 * @param examples descriptions of the first omissions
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
        return new RestoreProgress(topics, skippedTopics, 0, 0, 0, 0, 0, 0, List.of());
    }
}
