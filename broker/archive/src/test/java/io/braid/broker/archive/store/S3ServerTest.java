package io.braid.broker.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs against the S3 server that tests/object-storage.sh starts. */
@EnabledIfSystemProperty(named = "braid.s3.port", matches = "\\d+")
@Tag("scripted")
class S3ServerTest extends StoreContract {
    private static final String ENDPOINT = "http://127.0.0.1:" + System.getProperty("braid.s3.port");

    private final String url = "s3://braid/" + UUID.randomUUID();

    @Override
    ObjectStore openEmpty() throws Exception {
        return openS3(ENDPOINT, url, Map.of());
    }

    @Test
    void listingAndDeletionSpanPages() throws Exception {
        inParallel(8, 1005, i -> store.put("a/" + i, ObjectStore.Content.of(new byte[0])));
        List<String> keys = keys("a/");
        assertThat(keys).hasSize(1005).doesNotHaveDuplicates();

        store.delete(keys);
        assertThat(keys("")).isEmpty();
    }

    @Test
    void serverRejectsABodyThatDiffersFromItsChecksum() throws IOException {
        AtomicInteger opened = new AtomicInteger();

        assertThat(failure(
                        Kind.UNAVAILABLE,
                        () -> store.put(
                                "a",
                                content(
                                        1,
                                        () -> new ByteArrayInputStream(new byte[] {(byte) opened.incrementAndGet()})))))
                .contains("Digest");
        assertThat(keys("")).isEmpty();
    }

    @Test
    void storeWithALongerPrefixAndCrc32cIsSeparate() throws Exception {
        try (ObjectStore other = openS3(ENDPOINT, url + "2", Map.of("remote.storage.s3.checksum", "crc32c"))) {
            other.put("a", ObjectStore.Content.of(BYTES));

            assertThat(other.get("a", BYTES.length)).isEqualTo(BYTES);
            assertThat(keys("")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.s3.secret.key, wrong, rejects the credentials",
        "remote.storage.s3.access.key, wrong, rejects the credentials",
        "remote.storage.url, s3://absent/a, bucket absent does not exist"
    })
    void wrongSettingGivesOneMessage(String key, String value, String message) throws Exception {
        try (ObjectStore wrong = openS3(ENDPOINT, url, Map.of(key, value))) {
            assertMisconfigured(wrong, message);
        }
    }
}
