package io.braid.broker.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.MirrorChange;
import io.braid.image.config.ConfigResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** The rules for ACLs and quotas. An ACL is written as "USER allow|deny OPERATION TYPE NAME", with * after a prefix. */
class AccessRulesTest {
    private static final String RATE = "producer_byte_rate";

    private final List<SyncNote> notes = new ArrayList<>();
    private LinkedCluster cluster = new LinkedCluster();
    private boolean allowsWithoutAcl;

    @Test
    void aclsFollowTheSourceButLocalOnesStay() {
        String local = "ops allow all topic *";
        String shared = "app allow read group app";
        cluster.controller.apply(new Command.AlterAcls(true, acls(local, shared)));

        syncAcls(shared, "app allow read topic orders", "app deny write topic orders");
        assertAcls(local, shared, "app allow read topic orders", "app deny write topic orders");
        cluster.commands = 0;
        syncAcls(shared, "app allow read topic orders", "app deny write topic orders");
        assertThat(cluster.commands).isZero();

        syncAcls();
        assertAcls(local, shared);
        assertThat(new Claims(LinkedCluster.LINK, "acl").in(cluster.image())).isEmpty();
    }

    @Test
    void linkWithPrefixesGrantsNothingOnOtherTopics() {
        cluster = new LinkedCluster("eu.orders.");

        syncAcls(
                "app allow read topic *",
                "app allow write topic eu.*",
                "app allow delete topic eu.orders.new",
                "app allow read group app",
                "app allow create cluster kafka-cluster",
                "other allow read topic us.*",
                "other allow read group other");

        assertAcls(
                "app allow read topic eu.orders.*",
                "app allow write topic eu.orders.*",
                "app allow delete topic eu.orders.new",
                "app allow read group app");
        assertThat(notes)
                .extracting(SyncNote::command)
                .containsExactly("braid acls create User:app --allow=create --cluster");
    }

    @Test
    void sourceDoesNotDecideWhoAdministersThisCluster() {
        syncAcls(
                "* deny all cluster kafka-cluster",
                "admin allow alter cluster kafka-cluster",
                "app allow idempotent_write cluster kafka-cluster");

        assertAcls("app allow idempotent_write cluster kafka-cluster");
        assertThat(notes)
                .extracting(SyncNote::command)
                .containsExactly(
                        "braid acls create 'User:*' --deny=all --cluster",
                        "braid acls create User:admin --allow=alter --cluster");
    }

    @Test
    void aclsDoNotCloseResourcesThatLocalClientsUseWithoutOne() {
        allowsWithoutAcl = true;
        cluster.createLocal("mine");

        syncAcls(
                "app allow describe cluster kafka-cluster",
                "app allow read topic *",
                "app allow read topic mine",
                "app allow read topic orders");

        assertAcls("app allow read topic orders");
        assertThat(notes).hasSize(3);
    }

    @Test
    void applicationsOnPromotedTopicsKeepTheirAclsWhenTheSourceIsCleanedUp() {
        cluster.put("orders", 1);
        cluster.syncTopics();
        String[] moved = {"app allow read topic orders", "app allow read group app"};
        syncAcls(moved[0], moved[1], "app allow read topic waiting", "other allow read group other");
        cluster.finish("orders", cluster.stop("orders"));

        syncAcls("late allow read topic orders");

        assertAcls(moved);
        assertThat(notes)
                .extracting(SyncNote::command)
                .contains("braid acls delete User:app --allow=read --group=app '--host=*'");
    }

    @Test
    void deletedLinkLeavesItsAclsButNoClaims() {
        syncAcls("app allow read group app");
        assertThat(Claims.releaseUnused(cluster.image())).isEmpty();
        cluster.change(new MirrorChange.DeleteLink());

        Claims.releaseUnused(cluster.image()).forEach(cluster.controller::apply);

        assertAcls("app allow read group app");
        assertThat(new Claims(LinkedCluster.LINK, "acl").in(cluster.image())).isEmpty();
    }

    @Test
    void keyOfAClaimNeverChanges() {
        assertThat(AclChanges.key(acls("app allow read topic orders").get(0))).isEqualTo("DKNGHx_hnKHtbmmXC2uK2GpX");
    }

    @Test
    void quotasFollowTheSourceUntilTheyAreSetHere() {
        syncQuotas(Map.of(user("app"), Map.of(RATE, 1000.0), user("batch"), Map.of(RATE, 5.0)));
        syncQuotas(Map.of(user("app"), Map.of(RATE, 2000.0)));
        assertThat(quotas("user=app")).isEqualTo(Map.of(RATE, "2000.0"));
        assertThat(quotas("user=batch")).isEmpty();

        cluster.controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(
                        ConfigResourceType.QUOTAS_AND_FEATURES,
                        "user=app",
                        false,
                        List.of(ConfigChange.Operation.set(RATE, "9.0")))),
                false));
        syncQuotas(Map.of(user("app"), Map.of(RATE, 3.0e7, "request_percentage", 50.0)));
        assertThat(notes)
                .extracting(SyncNote::command)
                .containsExactly("braid quotas set --user=app --produce=30000000");
        assertThat(quotas("user=app")).isEqualTo(Map.of(RATE, "9.0", "request_percentage", "50.0"));

        syncQuotas(Map.of());
        assertThat(quotas("user=app")).isEqualTo(Map.of(RATE, "9.0"));
    }

    @Test
    void linkWithPrefixesCopiesOnlyValidQuotasOfItsUsers() {
        cluster = new LinkedCluster("eu.");

        syncQuotas(Map.of(user("app"), Map.of(RATE, 5.0, "vendor_rate", 1.0), user(null), Map.of(RATE, 7.0)));

        assertThat(quotas("user=app")).containsOnlyKeys(RATE);
        assertThat(quotas("user=<default>")).isEmpty();
        assertThat(notes)
                .extracting(SyncNote::command)
                .containsExactlyInAnyOrder("", "braid quotas set '--user=*' --produce=7");
    }

    private void syncAcls(String... source) {
        AclScope scope = new AclScope(acls(source), cluster.link().prefixes(), notes::add);
        AclChanges changes = new AclChanges(cluster.image(), cluster.link(), scope.acls(), notes::add);
        changes.additions(allowsWithoutAcl).forEach(this::submit);
        changes.removals().forEach(this::submit);
    }

    private void syncQuotas(Map<ClientQuotaEntity, Map<String, Double>> source) {
        new QuotaScope(source, cluster.link().prefixes(), "User:app"::equals, notes::add)
                .changes(cluster.image(), LinkedCluster.LINK, notes::add)
                .forEach(this::submit);
    }

    private void submit(Command command) {
        CommandResult result =
                cluster.local.submit(new Command.Mirror(LinkedCluster.LINK, new MirrorChange.Sync(command)));
        assertThat(result.items()).isNotEmpty().allMatch(CommandResult.Item::ok);
    }

    private void assertAcls(String... expected) {
        List<AclBinding> stored = new ArrayList<>();
        cluster.image().acls().forEach(stored::add);
        assertThat(stored).containsExactlyInAnyOrderElementsOf(acls(expected));
    }

    private Map<String, String> quotas(String entity) {
        return cluster.image().config(ConfigResourceType.QUOTAS_AND_FEATURES, entity);
    }

    private static ClientQuotaEntity user(String name) {
        return new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.USER, name));
    }

    private static List<AclBinding> acls(String... lines) {
        return Arrays.stream(lines)
                .map(line -> line.split(" ", -1))
                .map(words -> {
                    boolean prefixed = words[4].length() > 1 && words[4].endsWith("*");
                    return new AclBinding(
                            new ResourcePattern(
                                    ResourceType.fromString(words[3]),
                                    prefixed ? words[4].replace("*", "") : words[4],
                                    prefixed ? PatternType.PREFIXED : PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:" + words[0],
                                    "*",
                                    AclOperation.fromString(words[2]),
                                    AclPermissionType.fromString(words[1])));
                })
                .toList();
    }
}
