package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.optional;
import static io.braid.broker.config.value.ConfigType.require;
import static io.braid.broker.config.value.ConfigType.secret;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.StoreUrl;
import io.braid.image.RetentionPause;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The node keys for the object store, tiered storage and backups. */
public final class RemoteStorageKeys {
    /** A century, so that sums of durations and timestamps cannot overflow. */
    private static final long MAX_MS = TimeUnit.DAYS.toMillis(36_500);

    public static final ConfigKey<Optional<StoreUrl>> URL = key(
            "remote.storage.url",
            optional("s3://bucket/prefix, file:///directory, or empty", StoreUrl::parse),
            "The object store in which the records of all topics are archived. The bucket or directory must exist."
                    + " An empty value disables tiered storage and backups.");
    public static final ConfigKey<Optional<URI>> S3_ENDPOINT = key(
            "remote.storage.s3.endpoint",
            optional("an http or https URL, or empty", text -> {
                URI uri = URI.create(text);
                require(text.matches("https?://[^@?#]+") && uri.getHost() != null && uri.getPort() <= 0xffff);
                return uri;
            }),
            "The address of an S3-compatible server. Leave it empty for AWS.");
    public static final ConfigKey<String> S3_REGION = key(
            "remote.storage.s3.region",
            ConfigType.text("a region name, or empty", text -> text.matches("[a-zA-Z0-9-]*")),
            "The bucket's region. The default is `AWS_REGION`, then `us-east-1` for a custom endpoint, and otherwise"
                    + " the region of the AWS profile or instance. If the server names another region, Braid uses that one.");
    public static final ConfigKey<String> S3_ACCESS_KEY = key(
            "remote.storage.s3.access.key",
            secret(),
            "The access key id. Without it, the AWS SDK uses environment variables, a web identity token, a profile,"
                    + " or the role of the container or instance.");
    public static final ConfigKey<String> S3_SECRET_KEY =
            key("remote.storage.s3.secret.key", secret(), "The secret access key.");
    public static final ConfigKey<String> S3_CHECKSUM = key(
            "remote.storage.s3.checksum",
            oneOf("auto", "md5", "crc32c"),
            "auto",
            "The checksum with which the server verifies an upload. `crc32c` needs much less CPU, but some servers"
                    + " ignore or reject it, so `auto` selects `md5` for a custom endpoint.");
    public static final ConfigKey<String> S3_ADDRESSING = key(
            "remote.storage.s3.addressing",
            oneOf("auto", "path", "virtual"),
            "auto",
            "Whether requests name the bucket in the path or in a virtual host name. `auto` selects `path` for a custom"
                    + " endpoint. An IP address, or a bucket name that is not valid in a host name, always uses the path.");
    public static final ConfigKey<String> S3_ENCRYPTION = key(
            "remote.storage.s3.encryption",
            oneOf("default", "sse-s3", "sse-kms", "dsse-kms"),
            "default",
            "The server-side encryption that uploads request. With `default`, the bucket's setting applies.");
    public static final ConfigKey<String> S3_KMS_KEY = key(
            "remote.storage.s3.kms.key.id",
            ConfigType.text(),
            "The id, alias or ARN of the key for `sse-kms` and `dsse-kms`. Without it, the server chooses the key.");
    public static final ConfigKey<String> S3_PROXY = key(
            "remote.storage.s3.proxy",
            secret(),
            "The proxy for S3 requests, as `http://[user:password@]host:port`, or `none`. It overrides the JVM's proxy"
                    + " properties, `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`.");
    public static final ConfigKey<Optional<Path>> S3_CA_FILE = key(
            "remote.storage.s3.ca.file",
            optional("a path, or empty", text -> Path.of(ShellValues.path(text))),
            "A PEM file of CA certificates to trust in addition to the JVM's. The default is `AWS_CA_BUNDLE`.");
    public static final ConfigKey<String> COMPRESSION =
            key("remote.storage.compression", oneOf("zstd", "none"), "zstd", "The compression codec of new objects.");
    public static final ConfigKey<Integer> OBJECT_BYTES = key(
            "remote.storage.object.bytes",
            integer(1 << 12, 1 << 30).in("bytes"),
            "134217728",
            "The target size of an object, before compression.");
    public static final ConfigKey<Long> UPLOAD_INTERVAL_MS = key(
            "remote.storage.upload.interval.ms",
            longInteger(1, MAX_MS).in("ms"),
            "300000",
            "The time after which a shard uploads new records even if they do not fill an object.");
    public static final ConfigKey<Long> CACHE_BYTES = key(
            "remote.storage.cache.bytes",
            longInteger(1 << 20, Long.MAX_VALUE).in("bytes"),
            "1073741824",
            "The disk space for caching the data that the broker reads from the object store.");
    public static final ConfigKey<Integer> REQUEST_TIMEOUT_MS = key(
            "remote.storage.request.timeout.ms",
            integer(100, Integer.MAX_VALUE).in("ms"),
            "30000",
            "The time limit for an S3 request, including retries. A transfer gets one more second per MiB.");
    public static final ConfigKey<Long> DELETE_GRACE_MS = key(
            "remote.storage.delete.grace.ms",
            longInteger(0, MAX_MS).in("ms"),
            "600000",
            "The time for which an obsolete object is kept, so that reads in flight can finish.");
    public static final ConfigKey<Long> ERASE_DEADLINE_MS = key(
            "remote.storage.erase.deadline.ms",
            longInteger(1, MAX_MS).in("ms"),
            "604800000",
            "The time within which the records of a deleted topic are erased from the object store. It must exceed"
                    + " the longest retention of restore points plus remote.storage.delete.grace.ms."
                    + " The default is log.erase.deadline.ms.");
    public static final ConfigKey<Long> CHECK_INTERVAL_MS = key(
            "remote.storage.check.interval.ms",
            longInteger(100, MAX_MS).in("ms"),
            "600000",
            "The time after which each replica checks that the store has its objects. Leaders also verify the contents"
                    + " of each object once in 1,000 intervals.");
    public static final ConfigKey<Long> CHECK_BYTES_PER_SECOND = key(
            "remote.storage.check.bytes.per.second",
            longInteger(1, Long.MAX_VALUE).in("bytes/s"),
            "2097152",
            "The limit on a broker's average rate for that verification. Each object counts as at least 2 MiB.");
    public static final ConfigKey<Long> BACKUP_INTERVAL_MS = key(
            "backup.interval.ms",
            longInteger(-1, MAX_MS).in("ms"),
            "3600000",
            "The time between periodic restore points. The value -1 disables them.");
    public static final ConfigKey<Long> BACKUP_RETENTION_MS = key(
            "backup.retention.ms",
            longInteger(1, MAX_MS).in("ms"),
            "86400000",
            "The time for which a restore point and its objects are kept.");
    public static final ConfigKey<Integer> BACKUP_KEEP_DAILY = key(
            "backup.keep.daily",
            integer(0, 3660).in("days"),
            "0",
            "The time for which the first restore point of each UTC day is kept.");
    public static final ConfigKey<Integer> BACKUP_KEEP_WEEKLY = key(
            "backup.keep.weekly",
            integer(0, 1040).in("weeks"),
            "0",
            "The time for which the first restore point of each week, from Monday in UTC, is kept.");
    public static final ConfigKey<Boolean> LOG_RETENTION_PAUSED = key(
                    RetentionPause.CLUSTER_KEY,
                    bool(),
                    "false",
                    "Whether retention, compaction and the expiry of offsets are [paused](../guides/backup.md#retention-after-a-restore)."
                            + " Can only be set dynamically, for all brokers.")
            .atRunTime();

    public static final ConfigKey<Boolean> LOG_REMOTE_STORAGE_ENABLE = key(
                    "log.remote.storage.enable", bool(), "false", "The default of the topic key remote.storage.enable.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_LOCAL_RETENTION_MS = key(
                    "log.local.retention.ms",
                    longInteger(-2, Long.MAX_VALUE).in("ms"),
                    "-2",
                    "The default of the topic key local.retention.ms.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_LOCAL_RETENTION_BYTES = key(
                    "log.local.retention.bytes",
                    longInteger(-2, Long.MAX_VALUE).in("bytes"),
                    "-2",
                    "The default of the topic key local.retention.bytes.")
            .atRunTime();
    public static final ConfigKey<Boolean> SYSTEM_ENABLE = key(
            "remote.log.storage.system.enable",
            bool(),
            "false",
            "Kafka's switch for tiered storage, which Braid does not need. If you set it, it must be true with"
                    + " remote.storage.url and false without.");

    public static final ConfigKey<Integer> REQUEST_DELAY_MS = key(
            "remote.storage.testing.delay.ms",
            integer(0, 60_000).in("ms"),
            "0",
            "For benchmarks only: a delay that is added to every request to the object store.");

    public static final String NEEDS_URL = "requires an object store; set " + URL + " on all brokers";

    private RemoteStorageKeys() {}
}
