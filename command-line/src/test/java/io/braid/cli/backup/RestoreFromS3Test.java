package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.braid;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.log.store.DirectoryStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores from a loopback server that presents a directory store as a bucket. */
@Timeout(180)
class RestoreFromS3Test {
    @TempDir
    Path dir;

    private final AtomicInteger throttled = new AtomicInteger(4);

    @Test
    void sourceMayThrottleAndHaveItsOwnRegionAndCredentials() throws Exception {
        Path bucket = Files.createDirectory(dir.resolve("bucket"));
        Path target = Files.createDirectory(dir.resolve("target"));
        try (TestNode node = TestNode.start(dir.resolve("source"), BackupSupport.settings(bucket));
                var producer = node.producer()) {
            braid(node, "topics create t --partitions 1");
            producer.send(BackupSupport.record("t", 0, "kept")).get();
            BackupSupport.create(node);
        }
        System.setProperty("aws.disableEc2Metadata", "true");
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 32);
        server.createContext("/bucket", this::serve);
        server.start();
        try {
            braid(BackupSupport.restore(bucket, target, dir.resolve("restored"))
                            .replace("file://" + bucket, "s3://bucket")
                    + " --config " + settings(server, "target") + " --source-config " + settings(server, "source"));
            assertThat(BackupSupport.failure("backup copy --from s3://bucket --to s3://bucket/copy --config "
                            + settings(server, "source") + " --target-config " + settings(server, "target")))
                    .as("the second store has its own credentials")
                    .contains("bucket/copy", "InvalidAccessKeyId");
        } finally {
            server.stop(0);
        }

        assertThat(throttled).hasNegativeValue();
        try (TestNode node = TestNode.start(dir.resolve("restored"), BackupSupport.settings(target))) {
            assertThat(BackupSupport.read(node, "t", 0)).isEqualTo(Map.of(0L, "kept"));
        }
    }

    @ParameterizedTest
    @CsvSource({"node.id=1, has no remote.storage.s3 keys", "remote.storage.s3.regoin=a, did you mean"})
    void invalidSourceFileIsRejected(String line, String message) throws IOException {
        Path file = Files.writeString(dir.resolve("source.properties"), line);

        var run = CommandLineRun.withInput("", "backup", "list", "--from=file://" + dir, "--source-config=" + file);

        assertThat(run.code()).isNotZero();
        assertThat(run.err()).contains(message);
    }

    private Path settings(HttpServer server, String user) throws IOException {
        Path secrets = Files.writeString(dir.resolve(user + ".secrets"), "id=" + user);
        return Files.writeString(
                dir.resolve(user + ".properties"),
                String.join(
                        "\n",
                        "remote.storage.s3.endpoint=http://127.0.0.1:"
                                + server.getAddress().getPort(),
                        "remote.storage.s3.proxy=none",
                        "remote.storage.s3.region=us-east-1",
                        "config.providers=file",
                        "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
                        "remote.storage.s3.access.key=${file:" + secrets + ":id}",
                        "remote.storage.s3.secret.key=secret"));
    }

    private void serve(HttpExchange exchange) throws IOException {
        String signature = exchange.getRequestHeaders().getFirst("Authorization");
        Path file = dir.resolve(exchange.getRequestURI().getPath().substring(1));
        exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-1");
        if (!signature.contains("Credential=source/")) {
            reject(exchange, 403, "InvalidAccessKeyId");
        } else if (!signature.contains("/eu-west-1/")) {
            reject(exchange, 301, "PermanentRedirect");
        } else if (throttled.getAndDecrement() > 0) {
            reject(exchange, 503, "SlowDown");
        } else if (Files.isDirectory(file)) {
            list(exchange, file);
        } else if (Files.exists(file)) {
            get(exchange, Files.readAllBytes(file));
        } else {
            reject(exchange, 404, "NoSuchKey");
        }
    }

    private static void list(HttpExchange exchange, Path bucket) throws IOException {
        StringBuilder xml = new StringBuilder("<ListBucketResult><IsTruncated>false</IsTruncated>");
        try (DirectoryStore store = new DirectoryStore(bucket)) {
            store.list(
                    "",
                    object -> xml.append("<Contents><Key>" + object.key() + "</Key><Size>" + object.size()
                            + "</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"));
        }
        reply(exchange, 200, (xml + "</ListBucketResult>").getBytes(UTF_8));
    }

    private static void get(HttpExchange exchange, byte[] object) throws IOException {
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (range == null) {
            reply(exchange, 200, object);
            return;
        }
        String[] parts = range.split("[=-]", 3);
        exchange.getResponseHeaders().add("Content-Range", range.replace('=', ' ') + "/" + object.length);
        reply(exchange, 206, Arrays.copyOfRange(object, Integer.parseInt(parts[1]), Integer.parseInt(parts[2]) + 1));
    }

    private static void reject(HttpExchange exchange, int status, String code) throws IOException {
        reply(exchange, status, ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8));
    }

    private static void reply(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}
