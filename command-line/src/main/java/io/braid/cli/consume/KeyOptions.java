package io.braid.cli.consume;

import io.braid.cli.console.CliException;
import io.braid.client.RecordHeader;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.protocol.keys.KeyQuery;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The options that select the records of one key, or of one value of a header; a picocli mixin. */
final class KeyOptions {
    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "Print only the records with this key, from the index if the topic has key.index=true."
                    + " --offset -N then selects the key's last N records.")
    private Optional<String> text = Optional.empty();

    @Option(names = "--key-base64", paramLabel = "BASE64", description = "Like --key, for a binary key.")
    private Optional<String> base64 = Optional.empty();

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description =
                    "Print only the records in which a header has this value, from the index if key.index.headers names the header.")
    private Optional<String> header = Optional.empty();

    /** @throws CliException if the option is invalid */
    Optional<RecordHeader> header() {
        return header.map(text -> {
            int equals = text.indexOf('=');
            if (equals < 1) {
                throw CliException.usage("--header " + text + " is not NAME=VALUE");
            }
            return new RecordHeader(
                    text.substring(0, equals), text.substring(equals + 1).getBytes(StandardCharsets.UTF_8));
        });
    }

    /** Returns whether a record has the key and the header that the options name. */
    Predicate<ConsumerRecord<byte[], byte[]>> filter() {
        Optional<byte[]> key = key();
        Optional<RecordHeader> wanted = header();
        return record -> (key.isEmpty() || Arrays.equals(record.key(), key.get()))
                && (wanted.isEmpty()
                        || record.headers().stream()
                                .anyMatch(one -> one.key().equals(wanted.get().key())
                                        && Arrays.equals(
                                                one.value(), wanted.get().value())));
    }

    /** Returns the read of the index that has the selected records, if the options select any. A key takes precedence. */
    Optional<KeyQuery> query(String topic) {
        int records = KeyHistoryReader.PAGE_RECORDS;
        return key().map(key -> KeyQuery.history(topic, key, records))
                .or(() -> header().map(one ->
                        KeyQuery.history(topic, one.value(), records).ofHeader(one.key())));
    }

    /** @throws CliException if the options are invalid */
    Optional<byte[]> key() {
        if (text.isPresent() && base64.isPresent()) {
            throw CliException.usage("--key cannot be combined with --key-base64");
        }
        try {
            return base64.map(Base64.getDecoder()::decode)
                    .or(() -> text.map(key -> key.getBytes(StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--key-base64 " + base64.get()
                    + " is not base64; use A-Z, a-z, 0-9, + and /, with = only as padding");
        }
    }
}
