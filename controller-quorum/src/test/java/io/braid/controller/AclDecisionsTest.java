package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.LocalController;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclDecisionsTest {
    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "host", 9092);

    private static AclBinding acl(String host) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                new AccessControlEntry("User:a", host, AclOperation.READ, AclPermissionType.ALLOW));
    }

    private List<Errors> alter(boolean present, List<AclBinding> acls) {
        return controller.apply(new Command.AlterAcls(present, acls)).items().stream()
                .map(CommandResult.Item::error)
                .toList();
    }

    @Test
    void noOpChangesAreReported() {
        assertThat(alter(true, List.of(acl("*"), acl("*")))).containsExactly(Errors.NONE, Errors.DUPLICATE_RESOURCE);
        assertThat(alter(false, List.of(acl("*"), acl("*")))).containsExactly(Errors.NONE, Errors.RESOURCE_NOT_FOUND);
        assertThat(controller.image().acls().size()).isZero();
    }

    @Test
    void hostsPerPrincipalAndResourceAreLimited() {
        List<AclBinding> acls = new ArrayList<>();
        for (int i = 0; i <= Limits.MAX_ACL_HOSTS; i++) {
            acls.add(acl("10.0." + i / 256 + "." + i % 256));
        }
        assertThat(alter(true, acls))
                .endsWith(Errors.INVALID_REQUEST)
                .filteredOn(error -> error == Errors.NONE)
                .hasSize(Limits.MAX_ACL_HOSTS);
        assertThat(controller.image().acls().size()).isEqualTo(Limits.MAX_ACL_HOSTS);
    }
}
