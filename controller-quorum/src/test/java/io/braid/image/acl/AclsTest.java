package io.braid.image.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclsTest {
    private static final String[] HOSTS = {"10.0.0.1", "10.0.0.2", "10.1.0.1"};
    private static final AclOperation[] OPERATIONS = {
        AclOperation.READ,
        AclOperation.WRITE,
        AclOperation.DESCRIBE,
        AclOperation.DELETE,
        AclOperation.ALTER_CONFIGS,
        AclOperation.DESCRIBE_CONFIGS,
        AclOperation.ALL
    };

    @Property(seed = "1", tries = 300)
    void matchesLinearScanWithKafkaSemantics(@ForAll long seed) {
        Random random = new Random(seed);
        Set<AclBinding> list = new LinkedHashSet<>();
        Acls acls = Acls.EMPTY;
        for (int i = random.nextInt(25); i >= 0; i--) {
            AclBinding acl = new AclBinding(
                    new ResourcePattern(
                            random.nextInt(5) == 0 ? ResourceType.GROUP : ResourceType.TOPIC,
                            random.nextInt(6) == 0 ? "*" : name(random),
                            random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED),
                    new AccessControlEntry(
                            random.nextInt(3) == 0 ? "User:*" : principal(random),
                            random.nextBoolean() ? "*" : HOSTS[random.nextInt(HOSTS.length)],
                            OPERATIONS[random.nextInt(OPERATIONS.length)],
                            random.nextInt(3) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW));
            boolean present = random.nextInt(6) > 0;
            acls = change(acls, acl, present);
            if (present) {
                list.add(acl);
            } else {
                list.remove(acl);
            }
        }
        assertThat(bindings(acls)).containsExactlyInAnyOrderElementsOf(list);
        assertThat(acls.size()).isEqualTo(list.size());
        for (int i = 0; i < 40; i++) {
            String who = principal(random);
            String where = HOSTS[random.nextInt(HOSTS.length)];
            AclOperation description = OPERATIONS[random.nextInt(OPERATIONS.length - 1)];
            String name = name(random);
            assertThat(acls.decide(who, address(where), description, ResourceType.TOPIC, name))
                    .as("%s %s from %s on %s with %s", who, description, where, name, list)
                    .isEqualTo(naive(list, who, where, description, ResourceType.TOPIC, name));
            assertThat(acls.allowSome(who, address(where), description, ResourceType.TOPIC))
                    .as("%s %s from %s on some topic with %s", who, description, where, list)
                    .isEqualTo(naiveSome(list, who, where, description, ResourceType.TOPIC));
        }
    }

    @Test
    void prefixPermissionMustCoverAllPossibleNames() {
        Acls acls = allow(Acls.EMPTY, "User:wide", "shop", PatternType.PREFIXED);
        acls = allow(acls, "User:same", "shop.", PatternType.PREFIXED);
        acls = allow(acls, "User:narrow", "shop.eu.", PatternType.PREFIXED);
        acls = allow(acls, "User:literal", "shop.", PatternType.LITERAL);
        acls = allow(acls, "User:all", "*", PatternType.LITERAL);
        Acls denied = change(
                acls,
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "shop.secret", PatternType.LITERAL),
                        new AccessControlEntry("User:same", "*", AclOperation.READ, AclPermissionType.DENY)),
                true);

        assertThat(onShop(acls, "User:wide")).isEqualTo(Acls.Verdict.ALLOWED);
        assertThat(onShop(acls, "User:same")).isEqualTo(Acls.Verdict.ALLOWED);
        assertThat(onShop(acls, "User:all")).isEqualTo(Acls.Verdict.ALLOWED);
        assertThat(onShop(acls, "User:narrow")).isEqualTo(Acls.Verdict.DENIED);
        assertThat(onShop(acls, "User:literal")).isEqualTo(Acls.Verdict.DENIED);
        assertThat(onShop(denied, "User:same")).isEqualTo(Acls.Verdict.DENIED);
        assertThat(onShop(denied, "User:wide")).isEqualTo(Acls.Verdict.ALLOWED);
        assertThat(onShop(allow(Acls.EMPTY, "User:other", "shop.a", PatternType.LITERAL), "User:narrow"))
                .as("another principal has an ACL on one of the names")
                .isEqualTo(Acls.Verdict.DENIED);
        assertThat(onShop(allow(Acls.EMPTY, "User:other", "store", PatternType.PREFIXED), "User:narrow"))
                .isEqualTo(Acls.Verdict.UNDECIDED);
    }

    private static Acls.Verdict onShop(Acls acls, String principal) {
        return acls.decideOnPrefix(principal, address("10.0.0.1"), AclOperation.READ, ResourceType.TOPIC, "shop.");
    }

    @Test
    void lookupCountDoesNotDependOnAclCount() {
        int few = lookups(acls(10));
        int many = lookups(acls(100_000));
        assertThat(many).isEqualTo(few).isLessThan(20);
    }

    /** Gives each tenant a prefix. Every tenth also has a literal name and a denial. */
    private static Acls acls(int count) {
        Acls acls = Acls.EMPTY;
        for (int i = 0; acls.size() < count; i++) {
            String tenant = String.format(Locale.ROOT, "tenant-%07d", i);
            acls = allow(acls, "User:" + tenant, tenant + ".", PatternType.PREFIXED);
            if (i % 10 == 0) {
                acls = allow(acls, "User:" + tenant, tenant + ".orders", PatternType.LITERAL);
                acls = allow(acls, "User:*", tenant + ".open", PatternType.LITERAL);
            }
        }
        return acls;
    }

    private static int lookups(Acls acls) {
        String tenant = "tenant-0000003";
        assertThat(acls.decide(
                        "User:" + tenant, address("10.0.0.1"), AclOperation.READ, ResourceType.TOPIC, tenant + ".x"))
                .isEqualTo(Acls.Verdict.ALLOWED);
        return acls.lookupCount(
                "User:" + tenant, address("10.0.0.1"), AclOperation.READ, ResourceType.TOPIC, "tenant-0000004.x");
    }

    @Test
    void networkMatchesItsAddresses() {
        HostPattern network = HostPattern.of("10.1.128.0/17");
        assertThat(network.matches(address("10.1.128.0"))).isTrue();
        assertThat(network.matches(address("10.1.255.255"))).isTrue();
        assertThat(network.matches(address("10.1.127.255"))).isFalse();
        assertThat(network.matches(address("::1"))).isFalse();
        assertThat(HostPattern.of("::1").matches(address("0:0:0:0:0:0:0:1"))).isTrue();
        assertThat(HostPattern.of("fd00::/8").matches(address("fdab::7"))).isTrue();
        assertThat(HostPattern.of("::ffff:10.0.0.0/104").matches(address("10.9.9.9")))
                .isTrue();
        assertThat(HostPattern.of("0.0.0.0/0").matches(address("1.2.3.4"))).isTrue();
        for (String broken : List.of("10.0.0.0/33", "10.0.0.0/", "10.0.0/8", "a/8", "/8", "10.0.0.0/-1", "::/129")) {
            assertThat(HostPattern.of(broken).isMalformedNetwork()).as(broken).isTrue();
            assertThat(HostPattern.of(broken).matches(address("10.0.0.0"))).isFalse();
        }
        assertThat(HostPattern.of("no.address").isMalformedNetwork()).isFalse();
    }

    // ---- reference implementation: Kafka's rules on a plain list

    private static Acls.Verdict naive(
            Set<AclBinding> all, String who, String where, AclOperation description, ResourceType type, String name) {
        List<AclBinding> about =
                all.stream().filter(acl -> matches(acl.pattern(), type, name)).toList();
        if (about.isEmpty()) {
            return Acls.Verdict.UNDECIDED;
        }
        List<AclBinding> ofCaller =
                about.stream().filter(acl -> isOf(acl, who, where)).toList();
        boolean denied = ofCaller.stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.DENY)
                .anyMatch(acl -> names(acl, description));
        boolean allowed = ofCaller.stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.ALLOW)
                .anyMatch(acl -> names(acl, description) || implied(acl.entry().operation(), description));
        return allowed && !denied ? Acls.Verdict.ALLOWED : Acls.Verdict.DENIED;
    }

    private static boolean naiveSome(
            Set<AclBinding> all, String who, String where, AclOperation description, ResourceType type) {
        List<AclBinding> mine = all.stream()
                .filter(acl -> acl.pattern().resourceType() == type && isOf(acl, who, where) && names(acl, description))
                .toList();
        List<ResourcePattern> denied = patterns(mine, AclPermissionType.DENY);
        List<ResourcePattern> allowed = patterns(mine, AclPermissionType.ALLOW);
        ResourcePattern every = new ResourcePattern(type, "*", PatternType.LITERAL);
        if (denied.contains(every)) {
            return false;
        }
        return allowed.contains(every)
                || allowed.stream()
                        .anyMatch(pattern -> !denied.contains(pattern)
                                && denied.stream()
                                        .noneMatch(deny -> deny.patternType() == PatternType.PREFIXED
                                                && pattern.name().startsWith(deny.name())));
    }

    private static List<ResourcePattern> patterns(List<AclBinding> acls, AclPermissionType permission) {
        return acls.stream()
                .filter(acl -> acl.entry().permissionType() == permission)
                .map(AclBinding::pattern)
                .toList();
    }

    private static boolean matches(ResourcePattern pattern, ResourceType type, String name) {
        return pattern.resourceType() == type
                && (pattern.patternType() == PatternType.PREFIXED
                        ? name.startsWith(pattern.name())
                        : pattern.name().equals("*") || pattern.name().equals(name));
    }

    private static boolean isOf(AclBinding acl, String who, String where) {
        String host = acl.entry().host();
        return (acl.entry().principal().equals(who) || acl.entry().principal().equals("User:*"))
                && (host.equals("*") || host.equals(where));
    }

    private static boolean names(AclBinding acl, AclOperation description) {
        return acl.entry().operation() == description || acl.entry().operation() == AclOperation.ALL;
    }

    private static boolean implied(AclOperation has, AclOperation description) {
        return switch (description) {
            case DESCRIBE ->
                Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER)
                        .contains(has);
            case DESCRIBE_CONFIGS -> has == AclOperation.ALTER_CONFIGS;
            default -> false;
        };
    }

    // ----

    private static Acls allow(Acls acls, String principal, String name, PatternType patternType) {
        return change(
                acls,
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, name, patternType),
                        new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW)),
                true);
    }

    private static Acls change(Acls acls, AclBinding acl, boolean present) {
        return acls.with(acls.grant(acl.entry().principal(), ResourceName.of(acl.pattern()))
                .with(acl.entry(), present));
    }

    private static List<AclBinding> bindings(Acls acls) {
        List<AclBinding> all = new ArrayList<>();
        acls.forEach(all::add);
        return all;
    }

    private static String principal(Random random) {
        return "User:" + (char) ('a' + random.nextInt(2));
    }

    private static String name(Random random) {
        StringBuilder name = new StringBuilder("a");
        for (int i = random.nextInt(4); i > 0; i--) {
            name.append((char) ('a' + random.nextInt(2)));
        }
        return name.toString();
    }

    private static byte[] address(String text) {
        return NetUtil.createByteArrayFromIpAddressString(text);
    }
}
