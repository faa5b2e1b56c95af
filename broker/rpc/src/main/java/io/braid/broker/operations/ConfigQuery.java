package io.braid.broker.operations;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;

/** Describes the configuration of resources. Confined to one thread. */
public final class ConfigQuery {
    private static final int VERSION = 4;

    private final DescribeConfigsRequestData request = new DescribeConfigsRequestData();

    public ConfigQuery(boolean synonyms, boolean documentation) {
        request.setIncludeSynonyms(synonyms).setIncludeDocumentation(documentation);
    }

    /** Adds a resource with some of its keys, or with all keys if the list is empty. */
    public ConfigQuery add(ConfigResource.Type type, String name, List<String> keys) {
        request.resources()
                .add(new DescribeConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name)
                        .setConfigurationKeys(keys.isEmpty() ? null : keys));
        return this;
    }

    /** Returns the entries or the error of each resource. */
    public CompletableFuture<List<DescribeConfigsResult>> send(RequestSender sender) {
        return sender.request(request, VERSION, DescribeConfigsResponseData.class)
                .thenApply(DescribeConfigsResponseData::results);
    }
}
