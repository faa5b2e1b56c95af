package io.braid.simulation.mirror;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Cluster;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Changes the ACLs and quotas of a user who never connects, and compares them between the clusters. */
record SourceAccess(Cluster source, Cluster standby) {
    private static final String USER = "site";

    SourceAccess {
        source.settings.putIfAbsent("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        source.settings.putIfAbsent("allow.everyone.if.no.acl.found", "true");
        source.settings.putIfAbsent("super.users", "User:ANONYMOUS");
    }

    /** Grants a permanent permission on the link's topics, without which the link would ignore the user. */
    void start() throws Exception {
        source.admin()
                .createAcls(List.of(acl(ResourceType.TOPIC, SourceTopics.PREFIX, AclOperation.WRITE)))
                .all()
                .get();
    }

    void change(SeededRandom random) throws InterruptedException {
        AclBinding acl = acl(random.pick(List.of(ResourceType.TOPIC, ResourceType.GROUP)), "site.t", AclOperation.READ);
        if (acls(source).contains(acl)) {
            source.changes().deleteAcl(acl);
        } else {
            source.changes().createAcl(acl);
        }
        String type = random.oneIn(4) ? ClientQuotaEntity.CLIENT_ID : ClientQuotaEntity.USER;
        source.changes().setQuota(type, USER, "producer_byte_rate", random.oneIn(3) ? null : 1e6 + random.below(1_000));
    }

    boolean isCopied() throws Exception {
        return acls(source).equals(acls(standby)) && quotas(source).equals(quotas(standby));
    }

    private static Map<?, ?> quotas(Cluster cluster) throws Exception {
        var user = ClientQuotaFilter.containsOnly(
                List.of(ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, USER)));
        return cluster.admin().describeClientQuotas(user).entities().get();
    }

    private static AclBinding acl(ResourceType type, String prefix, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:" + USER, "*", operation, AclPermissionType.ALLOW));
    }

    private static Set<AclBinding> acls(Cluster cluster) {
        Set<AclBinding> acls = new HashSet<>();
        cluster.image().acls().forEach(acls::add);
        acls.removeIf(acl -> !acl.entry().principal().equals("User:" + USER));
        return acls;
    }
}
