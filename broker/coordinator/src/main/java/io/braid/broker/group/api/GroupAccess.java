package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.TopicAccess;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** What the handlers of groups ask of the authorizer. */
final class GroupAccess {
    private GroupAccess() {}

    static boolean allows(Authorizer authorizer, Caller caller, AclOperation operation, String groupId) {
        return authorizer.allows(caller, operation, ResourceType.GROUP, groupId);
    }

    /** Whether the caller may do it to the topic of a name. */
    static Predicate<String> topics(Authorizer authorizer, Caller caller, AclOperation operation) {
        return topic -> authorizer.allowsOnTopic(caller, operation, topic);
    }

    static RequestInfo info(Caller caller, short version) {
        TopicAccess all = new TopicAccess(caller.principal().toString(), TopicAccess.ALL.describes());
        return new RequestInfo(caller.clientId(), host(caller), version, all);
    }

    /** The same of one that is to be given partitions. */
    static RequestInfo member(Authorizer authorizer, Caller caller, short version) {
        TopicAccess access = new TopicAccess(
                caller.principal().toString(), topics(authorizer.quietly(), caller, AclOperation.DESCRIBE));
        return new RequestInfo(caller.clientId(), host(caller), version, access);
    }

    private static String host(Caller caller) {
        var address = caller.remoteAddress().getAddress();
        return "/" + (address == null ? caller.remoteAddress().getHostString() : address.getHostAddress());
    }
}
