package io.braid.broker.node.http;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.braid.broker.node.Ports;
import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs nginx with the manual's location blocks in front of a node. Returns before nginx listens. */
record DocumentedNginx(Process process, String address) implements AutoCloseable {
    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final Pattern BLOCK = Pattern.compile("^ {4}location .*?^ {4}}", Pattern.DOTALL | Pattern.MULTILINE);

    static DocumentedNginx start(TestNode node, Path directory) throws IOException {
        assumeTrue(Files.isExecutable(NGINX), "nginx is not installed");
        String blocks = BLOCK.matcher(Files.readString(Path.of("../../docs/guides/monitor.md")))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"))
                .replace("127.0.0.1:9644", node.adminAddress())
                .replace("127.0.0.1:9645", node.streamAddress());
        String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";")
                .collect(Collectors.joining());
        String address = "127.0.0.1:" + Ports.freePort();
        Files.writeString(
                directory.resolve("nginx.conf"),
                "daemon off; master_process off; pid nginx.pid; events {} http { access_log off; " + temporary
                        + " server { listen " + address + ";\n" + blocks + "\n} }");
        return new DocumentedNginx(
                new ProcessBuilder(NGINX.toString(), "-p", directory.toString(), "-c", "nginx.conf", "-e", "nginx.log")
                        .start(),
                address);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
