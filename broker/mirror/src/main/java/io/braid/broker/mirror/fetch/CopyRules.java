package io.braid.broker.mirror.fetch;

import io.braid.broker.config.TopicSettings;

/**
 * The settings of a mirrored topic that affect copying. The link keeps them equal to the source's.
 *
 * @param expires whether retention deletes records; otherwise only an application moves the log start offset
 */
public record CopyRules(int minInSyncReplicas, boolean compacted, long deleteRetentionMs, boolean expires) {

    public static CopyRules of(TopicSettings settings) {
        return new CopyRules(
                settings.minInsyncReplicas(),
                settings.compact(),
                settings.compaction().deleteRetentionMs(),
                settings.delete() && (settings.retentionMs() >= 0 || settings.retentionBytes() >= 0));
    }
}
