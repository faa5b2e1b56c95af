package io.braid.broker.config.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.log.store.ObjectKeys;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The location of an object store. {@code toString} returns the URL in its normal form. */
public sealed interface StoreUrl {
    /** A directory, which all brokers must share. */
    record Directory(Path path) implements StoreUrl {
        @Override
        public String toString() {
            return "file://" + path.toString().replace("%", "%25");
        }
    }

    /**
     * A part of an S3 bucket.
     *
     * @param prefix empty, or a path that ends with a slash
     */
    record Bucket(String name, String prefix) implements StoreUrl {
        @Override
        public String toString() {
            return ("s3://" + name + "/" + prefix).replaceFirst("/$", "");
        }
    }

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    static StoreUrl parse(String text) {
        Matcher file = Pattern.compile("file:(?://)?(/[^/].*)").matcher(text);
        if (file.matches()) {
            return new Directory(Path.of(URLDecoder.decode(file.group(1).replace("+", "%2B"), UTF_8))
                    .normalize());
        }
        Matcher s3 = Pattern.compile("s3://([a-zA-Z0-9][\\w.-]{2,254})(?:/([^?#]*?)/?)?")
                .matcher(text);
        if (s3.matches()) {
            String path = Objects.requireNonNullElse(s3.group(2), "");
            if (path.isEmpty() || ObjectKeys.isValid(path)) {
                return new Bucket(s3.group(1), path.isEmpty() ? "" : path + "/");
            }
        }
        throw new IllegalArgumentException(
                text + " is not the URL of an object store; use s3://bucket/prefix or file:///directory");
    }
}
