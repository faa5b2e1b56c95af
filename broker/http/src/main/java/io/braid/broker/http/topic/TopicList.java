package io.braid.broker.http.topic;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.DescribableTopics;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Lists the topics with a prefix in pages, optionally only those that contain a substring. Topics that are hidden from
 * the caller affect neither the cursor nor the scan limit, which would reveal them.
 */
record TopicList(Cluster cluster) {

    Response page(Call call) {
        String prefix = call.query().text("prefix", "");
        boolean internal = call.query().flag("internal");
        Paging paging = Paging.of(call.query());
        int maxScanned =
                call.query().number("maxScanned", HttpLimits.MAX_SCANNED_TOPICS, 1, HttpLimits.MAX_SCANNED_TOPICS);
        ClusterImage image = cluster.image();
        Authorizer authorizer = cluster.authorizer().quietly();
        Caller caller = call.caller();
        boolean seesAll = authorizer.allowsOnPrefix(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, prefix);
        List<TopicImage> topics = new ArrayList<>();
        String last = "";
        boolean more = false;
        int scanned = 0;
        for (String name : DescribableTopics.candidates(image, authorizer, caller, prefix, paging.first())) {
            if ((!internal && isInternal(image, name))
                    || !(seesAll || authorizer.allowsOnTopic(caller, AclOperation.DESCRIBE, name))) {
                continue;
            }
            boolean matches = paging.matches(name);
            more = scanned == maxScanned || (matches && topics.size() == paging.limit());
            if (more) {
                break;
            }
            scanned++;
            last = name;
            if (matches) {
                image.topic(name).ifPresent(topics::add);
            }
        }
        return new ListPage<>(topics, more ? last : "")
                .toResponse("topics", TopicList::fields, new Fields().withIf(paging.isSearch(), "scanned", scanned));
    }

    /** Avoids a lookup for most names, because a search scans many. */
    private static boolean isInternal(ClusterImage image, String name) {
        return name.startsWith("__")
                && image.topic(name).filter(TopicImage::internal).isPresent();
    }

    private static Fields fields(TopicImage topic) {
        return Fields.of("name", topic.name())
                .with("partitions", topic.partitionCount())
                .with("view", topic.asView().map(ViewImage::prefix))
                .withIf(topic.internal(), "internal", true);
    }
}
