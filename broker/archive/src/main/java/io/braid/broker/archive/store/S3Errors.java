package io.braid.broker.archive.store;

import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.value.StoreUrl;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreException.Kind;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Translates the failures of one request. Messages about the configuration omit the key, so that they repeat. */
record S3Errors(StoreUrl.Bucket bucket, String action, String key) {
    private static final Set<String> WRONG_CREDENTIALS =
            Set.of("InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken");
    private static final Set<String> WRONG_REGION =
            Set.of("PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException");
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);
    private static final Set<String> TRANSIENT_CODES =
            Set.of("RequestTimeout", "OperationAborted", "KMS.ThrottlingException", "KMS.KMSInternalException");
    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([^']+)'");
    private static final int MAX_DETAIL_CHARS = 600;

    /** Returns whether the failure is throttling, a server error, a failed connection or a failed refresh of the credentials. */
    static boolean isTransient(Exception failure) {
        if (failure instanceof S3Credentials.Unavailable e) {
            return e.isTransient;
        }
        if (failure instanceof S3Exception e) {
            return TRANSIENT_STATUSES.contains(e.statusCode())
                    || e.isThrottlingException()
                    || TRANSIENT_CODES.contains(code(e));
        }
        return failure instanceof SdkClientException && failure.getCause() instanceof IOException;
    }

    /** Returns the bucket's region, if the server named it in rejecting a request for another region. */
    static Optional<Region> expectedRegion(Exception failure) {
        if (!(failure instanceof S3Exception e) || e.awsErrorDetails() == null || !isWrongRegion(e)) {
            return Optional.empty();
        }
        return e.awsErrorDetails()
                .sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .or(() -> EXPECTED_REGION
                        .matcher(message(e))
                        .results()
                        .map(match -> match.group(1))
                        .findFirst())
                .filter(name -> name.matches("[a-zA-Z0-9-]{1,63}"))
                .map(Region::of);
    }

    private static boolean isWrongRegion(S3Exception e) {
        return e.statusCode() == 301 || e.statusCode() == 307 || WRONG_REGION.contains(code(e));
    }

    private static String code(S3Exception e) {
        return e.awsErrorDetails() == null
                ? ""
                : Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "");
    }

    private static String message(S3Exception e) {
        return Objects.requireNonNullElse(e.awsErrorDetails().errorMessage(), "");
    }

    StoreException translate(Exception failure) {
        if (failure instanceof S3Exception response && response.awsErrorDetails() != null) {
            return translateResponse(response);
        }
        if (failure instanceof S3Credentials.Unavailable e) {
            String problem = "cannot obtain credentials for " + bucket + " (" + e.getMessage() + ")";
            return e.isTransient
                    ? new StoreException(Kind.UNAVAILABLE, problem, e)
                    : misconfigured(
                            problem + "; set " + RemoteStorageKeys.S3_ACCESS_KEY + " and "
                                    + RemoteStorageKeys.S3_SECRET_KEY + ", or give the node an IAM role",
                            e);
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException || cause instanceof SSLPeerUnverifiedException) {
                return misconfigured(
                        "cannot verify the certificate of " + bucket + " (" + cause.getMessage()
                                + "); check the endpoint's host name, and put its CA in " + RemoteStorageKeys.S3_CA_FILE
                                + " or " + CaBundle.VARIABLE,
                        failure);
            }
        }
        return unavailable(
                String.valueOf(failure.getCause() instanceof IOException ? failure.getCause() : failure), failure);
    }

    private StoreException translateResponse(S3Exception e) {
        int status = e.statusCode();
        String code = code(e);
        String reason = ("HTTP " + status + " " + code).trim() + detail(e);
        if (isTransient(e)) {
            return unavailable(reason, e);
        }
        if (status == 407) {
            return misconfigured(
                    "the proxy for " + bucket
                            + " rejects the credentials (HTTP 407); check the user and password in its URL",
                    e);
        }
        if (code.startsWith("KMS.")) {
            return misconfigured(
                    bucket + " cannot use its encryption key (" + reason + "); check the key and "
                            + RemoteStorageKeys.S3_KMS_KEY,
                    e);
        }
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
        if (isWrongRegion(e)) {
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
        return unavailable(reason, e);
    }

    /** Returns the server's explanation on one line, without the object's key. */
    private String detail(S3Exception e) {
        // The explanation of a wrong signature may quote the request, including its session token.
        if (message(e).isBlank() || code(e).equals("SignatureDoesNotMatch")) {
            return "";
        }
        String detail = message(e)
                .replace("/" + bucket.prefix() + key, "/" + bucket.prefix() + "*")
                .replaceAll("[\\s\\p{Cc}]+", " ")
                .strip();
        return ", " + (detail.length() > MAX_DETAIL_CHARS ? detail.substring(0, MAX_DETAIL_CHARS) + "..." : detail);
    }

    private static StoreException misconfigured(String message, Exception cause) {
        return new StoreException(Kind.MISCONFIGURED, message, cause);
    }

    private StoreException unavailable(String reason, Exception cause) {
        return new StoreException(
                Kind.UNAVAILABLE, "cannot " + action + " " + key + " in " + bucket + ": " + reason, cause);
    }
}
