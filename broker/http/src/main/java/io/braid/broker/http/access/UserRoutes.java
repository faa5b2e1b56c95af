package io.braid.broker.http.access;

import io.braid.broker.handler.PageCollector;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** The routes that list users, set their passwords and delete them. Thread-safe. */
public record UserRoutes(Cluster cluster) {
    private static final int VERSION = 0;

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/users", this::list, "contains", "after", "limit"),
                Route.put("/v1/users/{user}", this::setPassword),
                Route.delete("/v1/users/{user}", this::delete));
    }

    private CompletableFuture<Response> list(Call call) {
        cluster.authorizeDescribe(call);
        Paging paging = Paging.of(call.query());
        return describe(call, List.of()).thenApply(all -> {
            PageCollector<DescribeUserScramCredentialsResult> users = paging.collector();
            all.stream().filter(user -> paging.matches(user.user())).forEach(user -> users.offer(user.user(), user));
            return ListPage.of(users.page()).toResponse("users", UserRoutes::fields);
        });
    }

    /** Sets the password for all SCRAM mechanisms in one change, so that none keeps the old password. */
    private CompletableFuture<Response> setPassword(Call call) {
        cluster.authorizeOnCluster(call, AclOperation.ALTER);
        String user = call.path("user");
        if (!StandardCharsets.US_ASCII.newEncoder().canEncode(user)) {
            throw HttpError.invalid("SCRAM supports only ASCII user names, not " + user);
        }
        return call.bodyWith("password").thenCompose(body -> {
            String password = Call.string(body, "password")
                    .filter(given -> !given.isEmpty())
                    .orElseThrow(() -> HttpError.invalid("password is required and must not be empty"));
            return credentials(call).thenCompose(before -> {
                call.checkPreconditions("user " + user, !before.isEmpty());
                AlterUserScramCredentialsRequestData request = new AlterUserScramCredentialsRequestData();
                for (ScramMechanism mechanism : ScramMechanism.values()) {
                    request.upsertions().add(salted(user, password, mechanism));
                }
                return alter(call, request);
            });
        });
    }

    private static ScramCredentialUpsertion salted(String user, String password, ScramMechanism mechanism) {
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            byte[] salt = formatter.secureRandomBytes();
            return new ScramCredentialUpsertion()
                    .setName(user)
                    .setMechanism(mechanism.type())
                    .setIterations(mechanism.minIterations())
                    .setSalt(salt)
                    .setSaltedPassword(formatter.saltedPassword(password, salt, mechanism.minIterations()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JVM provides the HMACs of SCRAM
        }
    }

    private CompletableFuture<Response> delete(Call call) {
        cluster.authorizeOnCluster(call, AclOperation.ALTER);
        String user = call.path("user");
        return credentials(call).thenCompose(credentials -> {
            if (credentials.isEmpty()) {
                throw HttpError.of(Errors.RESOURCE_NOT_FOUND, "user " + user + " does not exist");
            }
            call.checkPreconditions("user " + user, true);
            AlterUserScramCredentialsRequestData request = new AlterUserScramCredentialsRequestData();
            for (CredentialInfo info : credentials) {
                request.deletions()
                        .add(new ScramCredentialDeletion().setName(user).setMechanism(info.mechanism()));
            }
            return alter(call, request);
        });
    }

    /** Returns the credentials of the user in the path, which are empty if the user does not exist. */
    private static CompletableFuture<List<CredentialInfo>> credentials(Call call) {
        return describe(call, List.of(new UserName().setName(call.path("user"))))
                .thenApply(found -> found.get(0).credentialInfos());
    }

    /** @param users empty for all users */
    private static CompletableFuture<List<DescribeUserScramCredentialsResult>> describe(
            Call call, List<UserName> users) {
        return call.client()
                .request(
                        new DescribeUserScramCredentialsRequestData().setUsers(users),
                        VERSION,
                        DescribeUserScramCredentialsResponseData.class)
                .thenApply(response -> {
                    HttpError.check(response.errorCode(), response.errorMessage());
                    return response.results();
                });
    }

    private static CompletableFuture<Response> alter(Call call, AlterUserScramCredentialsRequestData request) {
        return call.client()
                .request(request, VERSION, AlterUserScramCredentialsResponseData.class)
                .thenApply(response -> {
                    response.results().forEach(result -> HttpError.check(result.errorCode(), result.errorMessage()));
                    return Response.empty(HttpResponseStatus.NO_CONTENT);
                });
    }

    private static Fields fields(DescribeUserScramCredentialsResult user) {
        Stream<String> mechanisms = Stream.of(ScramMechanism.values())
                .filter(one -> user.credentialInfos().stream().anyMatch(info -> info.mechanism() == one.type()))
                .map(ScramMechanism::mechanismName);
        return Fields.of("name", user.user()).with("mechanisms", mechanisms);
    }
}
