package io.braid.cli.acls;

import io.braid.cli.console.ConsoleCommand;
import io.braid.protocol.json.Fields;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;

/** Prints ACLs, one per line. */
final class AclLines {
    /** The output order, which matches the order in which brokers page through ACLs. */
    static final Comparator<AclBinding> ORDER = Comparator.comparing(
                    (AclBinding acl) -> acl.entry().principal())
            .thenComparing(acl -> acl.pattern().resourceType())
            .thenComparing(acl -> acl.pattern().name())
            .thenComparing(acl -> acl.pattern().patternType())
            .thenComparing(acl -> acl.entry().permissionType())
            .thenComparing(acl -> acl.entry().operation())
            .thenComparing(acl -> acl.entry().host());

    private AclLines() {}

    /** Prints the ACLs grouped by principal. */
    static void print(ConsoleCommand command, Collection<AclBinding> acls) {
        acls.stream().sorted(ORDER).forEach(acl -> command.print(fields(acl), text(acl)));
    }

    static String text(AclBinding acl) {
        String host = acl.entry().host();
        return acl.entry().principal() + " " + word(acl.entry().permissionType()) + " "
                + word(acl.entry().operation()) + " " + word(acl.pattern().resourceType()) + " "
                + acl.pattern().name() + (acl.pattern().patternType() == PatternType.PREFIXED ? "*" : "")
                + (host.equals("*") ? "" : " from " + host);
    }

    static Fields fields(AclBinding acl) {
        return Fields.of("principal", acl.entry().principal())
                .with("permission", word(acl.entry().permissionType()))
                .with("operation", word(acl.entry().operation()))
                .with("resource", word(acl.pattern().resourceType()))
                .with("name", acl.pattern().name())
                .with("pattern", word(acl.pattern().patternType()))
                .with("host", acl.entry().host());
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
