package io.braid.broker.archive.store;

import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.value.StoreUrl;
import io.braid.log.store.ObjectKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Stores objects under a prefix of an S3 bucket, and checks the properties of responses that the SDK does not.
 *
 * <p>It replaces these defaults of the SDK:
 *
 * <pre>
 * Default                     Problem                     Replacement
 * Timeouts and retries        They exclude the response   One deadline that closes the connection, and retries with
 *                               body. A timeout             backoff
 *                               interrupts the thread,
 *                               which closes a log file
 *                               that it is reading
 * Proxies and CAs             The SDK ignores             ProxyRoute and CaBundle
 *                               HTTPS_PROXY and
 *                               AWS_CA_BUNDLE
 * A fixed region              A restore can use buckets   The region that the server names in its rejection
 *                               in two regions
 * A trailing CRC32, and       Some servers reject         One signed header: CRC32C for AWS, MD5 for other servers
 *   SHA-256 without TLS         trailers, and each hash
 *                               costs CPU
 * Any 2xx status is a         A server may ignore Range,  Checks of the range, the length and required fields
 *   success                     or not be S3
 * No check of the bucket      Some servers create a       A HEAD before each PUT to a custom endpoint
 *                               missing bucket
 * </pre>
 */
final class S3Store implements ObjectStore {
    private static final int MAX_KEYS_PER_DELETE = 1000;
    private static final int CHUNK_BYTES = 64 << 10;
    /** The statuses with which servers reject batch deletions or their checksum. */
    private static final Set<Integer> UNSUPPORTED = Set.of(400, 405, 501);

    private final StoreUrl.Bucket bucket;
    private final RemoteStorageSettings.S3 settings;
    private final S3Requests requests;

    S3Store(StoreUrl.Bucket bucket, RemoteStorageSettings.S3 settings, int timeoutMs, Map<String, String> environment) {
        this.bucket = bucket;
        this.settings = settings;
        this.requests = new S3Requests(bucket, settings, timeoutMs, environment);
    }

    @Override
    public void put(String key, Content content) throws StoreException {
        PutObjectRequest.Builder request =
                PutObjectRequest.builder().bucket(bucket.name()).key(path(key));
        if (!settings.encryption().isEmpty()) {
            request.serverSideEncryption(settings.encryption());
        }
        if (!settings.kmsKeyId().isEmpty()) {
            request.ssekmsKeyId(settings.kmsKeyId());
        }
        try (S3Upload upload = new S3Upload(content)) {
            if (settings.md5()) {
                request.contentMD5(upload.md5());
            } else {
                request.checksumCRC32C(upload.crc32c());
            }
            requests.send("write", key, content.size(), s3 -> {
                requireBucket(s3);
                RequestBody body = RequestBody.fromContentProvider(upload, content.size(), "application/octet-stream");
                PutObjectResponse response = s3.putObject(request.build(), body);
                requireS3Field(response.eTag());
                requireEncryption(response);
                return response;
            });
        } catch (StoreException e) {
            throw e;
        } catch (IOException e) {
            throw new StoreException(Kind.UNAVAILABLE, "cannot read the content of " + key + ": " + e, e);
        }
    }

    private void requireEncryption(PutObjectResponse response) throws StoreException {
        if (!settings.encryption().isEmpty()
                && !settings.encryption().equals(response.serverSideEncryptionAsString())) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    bucket + " stored an object without confirming its encryption; enable " + settings.encryption()
                            + " on the server, or remove " + RemoteStorageKeys.S3_ENCRYPTION);
        }
    }

    /** Precedes each PUT, because some S3-compatible servers would create a missing bucket. */
    private void requireBucket(S3Client s3) {
        if (settings.endpoint().isEmpty()) {
            return;
        }
        try {
            s3.headBucket(head -> head.bucket(bucket.name()));
        } catch (S3Exception e) {
            // A policy may allow only the prefix. If not, the response to the PUT has a body that names the cause.
            if (!Set.of(400, 401, 403).contains(e.statusCode())) {
                throw e;
            }
        }
    }

    /** Rejects a success from another kind of web server, which would look like a stored object or an empty archive. */
    private <T> T requireS3Field(T field) throws StoreException {
        if (field == null) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "the server of " + bucket + " does not respond like S3; check " + RemoteStorageKeys.S3_ENDPOINT);
        }
        return field;
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        int length = target.remaining();
        if (length == 0) {
            return;
        }
        String range = position + "-" + (position + length - 1);
        download(key, "bytes=" + range, length, body -> {
            String received = body.response().contentRange();
            boolean entireObject = received == null
                    && position == 0
                    && Objects.equals(body.response().contentLength(), (long) length);
            if (!entireObject && (received == null || !received.startsWith("bytes " + range + "/"))) {
                throw new StoreException(
                        Kind.DAMAGED,
                        "requested bytes " + range + " of " + key + ", but " + bucket + " returned "
                                + Objects.requireNonNullElse(received, "the entire object"));
            }
            if (copy(body, target.slice()) != length || body.read() >= 0) {
                throw new StoreException(
                        Kind.DAMAGED, "the response for bytes " + range + " of " + key + " has the wrong length");
            }
            return length;
        });
        target.position(target.limit());
    }

    private static int copy(InputStream body, ByteBuffer target) throws IOException {
        if (target.hasArray()) {
            return body.readNBytes(target.array(), target.arrayOffset(), target.capacity());
        }
        byte[] chunk = new byte[Math.min(CHUNK_BYTES, target.capacity())];
        for (int read; (read = body.readNBytes(chunk, 0, Math.min(chunk.length, target.remaining()))) > 0; ) {
            target.put(chunk, 0, read);
        }
        return target.position();
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        return download(key, null, maxBytes, body -> {
            Long size = body.response().contentLength();
            if (size != null && size > maxBytes) {
                throw StoreException.tooLarge(key, maxBytes);
            }
            byte[] bytes = size == null ? body.readNBytes(maxBytes) : new byte[size.intValue()];
            if (size != null && copy(body, ByteBuffer.wrap(bytes)) < size) {
                throw StoreException.tooShort(key, size);
            }
            if (body.read() >= 0) {
                throw StoreException.tooLarge(key, maxBytes);
            }
            return bytes;
        });
    }

    private interface BodyReader<T> {
        T read(ResponseInputStream<GetObjectResponse> body) throws IOException;
    }

    private <T> T download(String key, String range, int maxBytes, BodyReader<T> reader) throws StoreException {
        String path = path(key);
        return requests.send("read", key, maxBytes, s3 -> {
            try (var body =
                    s3.getObject(get -> get.bucket(bucket.name()).key(path).range(range))) {
                try {
                    return reader.read(body);
                } catch (IOException | RuntimeException e) {
                    body.abort(); // Closing would download the rest.
                    throw e;
                }
            }
        });
    }

    @Override
    public void list(String prefix, Consumer<Listed> visitor) throws StoreException {
        String path = bucket.prefix() + ObjectKeys.checkPrefix(prefix);
        String token = null;
        do {
            ListObjectsV2Request request = ListObjectsV2Request.builder()
                    .bucket(bucket.name())
                    .prefix(path)
                    .continuationToken(token)
                    .build();
            ListObjectsV2Response page = requests.send("list", prefix + "*", 0, s3 -> s3.listObjectsV2(request));
            token = requireS3Field(page.isTruncated()) ? requireS3Field(page.nextContinuationToken()) : null;
            if (token != null && token.equals(request.continuationToken())) {
                throw new StoreException(Kind.DAMAGED, "the listing of " + bucket + " repeats a page");
            }
            for (S3Object object : page.contents()) {
                String key = requireS3Field(object.key()).startsWith(path) ? key(object.key()) : "";
                if (ObjectKeys.isValid(key)) {
                    visitor.accept(new Listed(
                            key,
                            requireS3Field(object.size()),
                            requireS3Field(object.lastModified()).toEpochMilli()));
                }
            }
        } while (token != null);
    }

    @Override
    public void delete(Collection<String> keys) throws StoreException {
        List<String> paths = keys.stream().map(this::path).toList();
        for (int from = 0; from < paths.size(); from += MAX_KEYS_PER_DELETE) {
            for (String path : deleteBatch(paths.subList(from, Math.min(paths.size(), from + MAX_KEYS_PER_DELETE)))) {
                deleteOne(path);
            }
        }
    }

    /** Returns the paths that the server did not delete. */
    private List<String> deleteBatch(List<String> paths) throws StoreException {
        List<ObjectIdentifier> objects = paths.stream()
                .map(path -> ObjectIdentifier.builder().key(path).build())
                .toList();
        return requests.send("delete", "objects", 0, s3 -> {
            try {
                var response = s3.deleteObjects(
                        request -> request.bucket(bucket.name()).delete(delete -> delete.objects(objects)));
                Set<String> remaining = new LinkedHashSet<>(paths);
                response.deleted().forEach(deleted -> remaining.remove(deleted.key()));
                return List.copyOf(remaining);
            } catch (S3Exception e) {
                if (UNSUPPORTED.contains(e.statusCode())
                        && S3Errors.expectedRegion(e).isEmpty()) {
                    return paths;
                }
                throw e;
            }
        });
    }

    private void deleteOne(String path) throws StoreException {
        try {
            requests.send(
                    "delete",
                    key(path),
                    0,
                    s3 -> s3.deleteObject(
                            request -> request.bucket(bucket.name()).key(path)));
        } catch (StoreException e) {
            if (e.kind() != Kind.MISSING) {
                throw e;
            }
        }
    }

    private String path(String key) {
        return bucket.prefix() + ObjectKeys.check(key);
    }

    private String key(String path) {
        return path.substring(bucket.prefix().length());
    }

    @Override
    public void close() {
        requests.close();
    }

    @Override
    public String toString() {
        return bucket.toString();
    }
}
