package io.braid.broker.authentication;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Handles DescribeUserScramCredentials, which lists the users and their SCRAM mechanisms. */
final class DescribeUserScramCredentialsHandler
        implements RespondingHandler<
                DescribeUserScramCredentialsRequestData, DescribeUserScramCredentialsResponseData> {

    private final MetadataSource metadata;

    DescribeUserScramCredentialsHandler(MetadataSource metadata) {
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<DescribeUserScramCredentialsResponseData> respond(
            Caller caller, short version, DescribeUserScramCredentialsRequestData request) {
        ClusterImage image = metadata.image();
        Map<String, Integer> times = new LinkedHashMap<>();
        if (request.users() == null || request.users().isEmpty()) {
            ScramUsers.all(image).keySet().forEach(user -> times.put(user, 1));
        } else {
            for (UserName user : request.users()) {
                times.merge(user.name(), 1, Integer::sum);
            }
        }
        List<DescribeUserScramCredentialsResult> results = new ArrayList<>();
        times.forEach((user, count) -> results.add(describe(image, user, count)));
        return CompletableFuture.completedFuture(new DescribeUserScramCredentialsResponseData().setResults(results));
    }

    @Override
    public DescribeUserScramCredentialsResponseData failure(
            short version, DescribeUserScramCredentialsRequestData request, Errors error) {
        return new DescribeUserScramCredentialsResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    private static DescribeUserScramCredentialsResult describe(ClusterImage image, String user, int times) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user);
        if (times > 1) {
            return result.setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                    .setErrorMessage(
                            "Cannot describe SCRAM credentials for the same user twice in a single request: " + user);
        }
        Map<ScramMechanism, Integer> mechanisms = ScramUsers.mechanisms(image, user);
        if (mechanisms.isEmpty()) {
            return result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                    .setErrorMessage("Attempt to describe a user credential that does not exist: " + user);
        }
        mechanisms.forEach((mechanism, iterations) -> result.credentialInfos()
                .add(new CredentialInfo().setMechanism(mechanism.type()).setIterations(iterations)));
        return result;
    }
}
