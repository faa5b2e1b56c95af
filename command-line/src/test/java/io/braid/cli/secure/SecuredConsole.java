package io.braid.cli.secure;

import io.braid.broker.node.TestNode;
import io.braid.broker.tls.TestStores;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Accesses a node's console with the files that {@code braid secure} generates. */
final class SecuredConsole {
    private static final Pattern PASSWORD = Pattern.compile("password=\"([^\"]+)\"");

    private final String address;
    private final Path made;

    SecuredConsole(TestNode node, Path created) {
        this.address = node.adminAddress().replaceAll(".*:", "localhost:");
        this.made = created;
    }

    /** Returns the HTTP status of a request that the administrator sends over TLS. */
    int asAdministrator(String path) throws Exception {
        Matcher password = PASSWORD.matcher(Files.readString(made.resolve("client.properties")));
        if (!password.find()) {
            throw new AssertionError("no password in client.properties");
        }
        return as("admin", password.group(1), path);
    }

    int as(String user, String password, String path) throws Exception {
        String login = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return status(HttpRequest.newBuilder(URI.create("https://" + address + path))
                .header("authorization", "Basic " + login));
    }

    int asStranger(String path) throws Exception {
        return status(HttpRequest.newBuilder(URI.create("https://" + address + path)));
    }

    /** Returns the HTTP status of a plaintext request, as probes and scrapers send it. */
    int withoutTls(String path) throws Exception {
        return status(HttpRequest.newBuilder(URI.create("http://" + address + path)));
    }

    private int status(HttpRequest.Builder request) throws Exception {
        return HttpClient.newBuilder()
                .sslContext(TestStores.trusting(made.resolve("authority.pem")))
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
