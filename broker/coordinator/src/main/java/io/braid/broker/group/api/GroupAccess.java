package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.TopicAccess;
import java.util.Collection;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Authorization checks shared by the group handlers. */
final class GroupAccess {
    private GroupAccess() {}

    static boolean allows(Authorizer authorizer, Caller caller, AclOperation operation, String groupId) {
        return authorizer.allows(caller, operation, ResourceType.GROUP, groupId);
    }

    /** Returns a test of whether the caller may perform the operation on a topic. */
    static Predicate<String> topics(Authorizer authorizer, Caller caller, AclOperation operation) {
        return topic -> authorizer.allowsOnTopic(caller, operation, topic);
    }

    /** Returns whether the caller may describe all topics of a subscription, which is null if a heartbeat omits it. */
    static boolean mayDescribe(Authorizer authorizer, Caller caller, Collection<String> topics) {
        return topics == null || topics.stream().allMatch(topics(authorizer, caller, AclOperation.DESCRIBE));
    }

    static RequestInfo info(Caller caller, short version) {
        TopicAccess all = new TopicAccess(caller.principal().toString(), TopicAccess.ALL.describes());
        return new RequestInfo(caller.clientId(), caller.clientHost(), version, all);
    }

    /** Returns the request info of a member that will be assigned partitions, including its topic permissions. */
    static RequestInfo member(Authorizer authorizer, Caller caller, short version) {
        TopicAccess access = new TopicAccess(
                caller.principal().toString(),
                topics(authorizer.quietly(), caller, AclOperation.DESCRIBE),
                prefix -> authorizer.quietly().allowsOnPrefix(caller, AclOperation.READ, ResourceType.TOPIC, prefix));
        return new RequestInfo(caller.clientId(), caller.clientHost(), version, access);
    }
}
