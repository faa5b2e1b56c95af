package io.braid.broker.topic;

import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/** Checks the configs of new topics. It keeps the last result, because consecutive topics rarely differ. Thread-safe. */
final class NewTopicConfigs {
    /** Both flags are false if there are problems. */
    record Result(List<ConfigProblem> problems, boolean compacted, boolean needsHistoryMark) {}

    private record Input(Map<String, String> own, Map<String, String> withRules, DynamicConfigs dynamic) {}

    private record Checked(Input input, Result result) {}

    private final TopicConfigs configs;

    /** Null at first. */
    private volatile Checked last;

    NewTopicConfigs(TopicConfigs configs) {
        this.configs = configs;
    }

    /** @param own the topic's own configs, which must not change afterward */
    Result check(ClusterImage image, DynamicConfigs dynamic, String name, Map<String, String> own) {
        Input input = new Input(own, TopicCreator.withRules(image, name, own), dynamic);
        Checked known = last;
        if (known != null && known.input().equals(input)) {
            return known.result();
        }
        List<ConfigProblem> problems = configs.check(own, input.withRules(), dynamic);
        if (!problems.isEmpty()) {
            return new Result(problems, false, false); // Invalid configs can be large, so they are not kept.
        }
        Result valid = new Result(
                List.of(),
                configs.effective(TopicKeys.CLEANUP, input.withRules(), dynamic)
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT),
                configs.settings(input.withRules(), dynamic).keyIndex()
                        && !input.withRules().containsKey(TopicKeys.KEY_HISTORY.name()));
        last = new Checked(input, valid);
        return valid;
    }
}
