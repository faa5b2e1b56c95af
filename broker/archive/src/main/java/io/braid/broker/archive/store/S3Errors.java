package io.braid.broker.archive.store;

import io.braid.broker.config.RemoteStorageKeys;
import io.braid.broker.config.StoreUrl;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreException.Kind;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Translates the failures of one request. Messages about the configuration omit the key, so that they repeat. */
record S3Errors(StoreUrl.Bucket bucket, String action, String key) {
    private static final Set<String> WRONG_CREDENTIALS =
            Set.of("InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken");
    private static final Set<String> WRONG_REGION =
            Set.of("PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException");

    StoreException translate(Exception failure) {
        if (failure instanceof S3Exception response && response.awsErrorDetails() != null) {
            return translateResponse(response);
        }
        return unavailable(
                String.valueOf(failure.getCause() instanceof IOException ? failure.getCause() : failure), failure);
    }

    private StoreException translateResponse(S3Exception e) {
        int status = e.statusCode();
        String code = Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "");
        String reason = ("HTTP " + status + " " + code).trim();
        if (code.equals("NoSuchKey")) {
            return new StoreException(Kind.MISSING, "object " + key + " does not exist in " + bucket);
        }
        if (status == 416) {
            return new StoreException(Kind.DAMAGED, "object " + key + " ends before the requested range");
        }
        if (e instanceof NoSuchBucketException || code.equals("NoSuchBucket")) {
            return misconfigured(
                    "bucket " + bucket.name() + " does not exist; create it, or correct the store's URL", e);
        }
        if (status == 401 || WRONG_CREDENTIALS.contains(code)) {
            return misconfigured(
                    bucket + " rejects the credentials (" + reason + "); check " + RemoteStorageKeys.S3_ACCESS_KEY
                            + " and " + RemoteStorageKeys.S3_SECRET_KEY,
                    e);
        }
        if (status == 301 || WRONG_REGION.contains(code)) {
            return misconfigured(
                    bucket + " is in another region (" + reason + "); check " + RemoteStorageKeys.S3_REGION, e);
        }
        // After a response that shows clock skew, the SDK signs the next attempt with the server's time.
        if (status == 403 && !code.equals("RequestTimeTooSkewed")) {
            return misconfigured(
                    "permission to " + action + " objects in " + bucket + " is denied (" + reason
                            + "); the credentials need s3:GetObject, s3:PutObject, s3:DeleteObject and s3:ListBucket",
                    e);
        }
        String detail = e.awsErrorDetails().errorMessage();
        return unavailable(detail == null ? reason : reason + ", " + detail, e);
    }

    private static StoreException misconfigured(String message, Exception cause) {
        return new StoreException(Kind.MISCONFIGURED, message, cause);
    }

    private StoreException unavailable(String reason, Exception cause) {
        return new StoreException(
                Kind.UNAVAILABLE, "cannot " + action + " " + key + " in " + bucket + ": " + reason, cause);
    }
}
