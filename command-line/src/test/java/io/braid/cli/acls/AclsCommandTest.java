package io.braid.cli.acls;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import io.braid.controller.Limits;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Manages ACLs on a node that allows access to resources without ACLs. */
@Timeout(180)
class AclsCommandTest {
    private static final String[] ACCESS = {
        "authorizer.class.name",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found",
        "true"
    };

    @TempDir
    Path data;

    private static CommandLineRun run(TestNode node, String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--bootstrap";
        all[arguments.length + 1] = node.bootstrap();
        return CommandLineRun.of(all);
    }

    @Test
    void tenantPrefixIsDeniedToOthersUntilAclsAreDeleted() throws Exception {
        try (TestNode node = TestNode.start(data, ACCESS)) {
            assertThat(run(node, "topics", "create", "shop.orders").code()).isZero();
            assertThat(run(node, "topics", "create", "open").code()).isZero();
            assertThat(run(node, "acls", "create", "shop", "--allow", "all", "--prefix", "shop.")
                            .out())
                    .isEqualTo("""
                            User:shop allow all topic shop.*
                            User:shop allow all group shop.*
                            User:shop allow all transactional-id shop.*
                            """);

            assertThat(run(node, "topics", "list").out()).isEqualTo("open\n");
            assertThat(run(node, "topics", "describe", "shop.orders").code()).isEqualTo(ExitCode.FAILED);
        }
        try (TestNode node = TestNode.start(data, ACCESS)) {
            assertThat(run(node, "acls", "list", "shop", "--topic", "shop.*", "--json")
                            .out())
                    .isEqualTo("{\"principal\":\"User:shop\",\"permission\":\"allow\",\"operation\":\"all\","
                            + "\"resource\":\"topic\",\"name\":\"shop.\",\"pattern\":\"prefixed\",\"host\":\"*\"}\n");
            String all = run(node, "acls", "list").out();
            assertThat(all.lines()).hasSize(3);
            assertThat(run(node, "acls", "list", "--property", "request.timeout.ms=60000")
                            .out())
                    .as("unpaged, with Kafka's client")
                    .isEqualTo(all);
            assertThat(run(node, "acls", "delete").code()).isEqualTo(ExitCode.USAGE);
            assertThat(run(node, "acls", "delete", "shop").out().lines()).hasSize(3);
            assertThat(run(node, "acls", "list").out()).isEmpty();
            assertThat(List.of(run(node, "topics", "list").out().split("\n"))).containsExactly("open", "shop.orders");
        }
    }

    @Test
    void commandsAcceptMoreResourcesThanOneRequest() throws Exception {
        int count = Limits.MAX_ACLS_PER_REQUEST + 2;
        try (TestNode node = TestNode.start(data, ACCESS)) {
            assertThat(linesFor(node, count, "acls", "create", "u", "--allow", "read"))
                    .isEqualTo(count);
            assertThat(linesFor(node, count - 1, "acls", "list", "u")).isEqualTo(count - 1);
            assertThat(linesFor(node, 100, "acls", "delete", "u", "--dry-run")).isEqualTo(100);
            assertThat(linesFor(node, count - 1, "acls", "delete", "u")).isEqualTo(count - 1);
            assertThat(run(node, "acls", "list").out()).isEqualTo("User:u allow read topic t" + (count - 1) + "\n");
        }
    }

    private static long linesFor(TestNode node, int topics, String... command) {
        Stream<String> names = IntStream.range(0, topics).mapToObj(number -> "--topic=t" + number);
        return run(node, Stream.concat(Stream.of(command), names).toArray(String[]::new))
                .out()
                .lines()
                .count();
    }
}
