package io.braid.cli.produce;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaEncoder;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaSelector;
import io.braid.broker.schema.remote.RegistryClient;
import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.cli.connection.BrokerRegistry;
import io.braid.cli.connection.ClientOptions;
import io.braid.client.RecordHeader;
import io.braid.client.producer.ProducerRecord;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Encodes the keys and values of another format's records. Confined to one thread. */
final class EncodingFormat implements LineFormat, AutoCloseable {
    private static final Duration DEFAULTS_TIMEOUT = Duration.ofSeconds(5);

    /** @param schema empty to write the data unchanged */
    record Choice(Optional<SchemaSelector> schema, Optional<String> message) {}

    private final LineFormat format;
    private final Map<RecordPart, Choice> choices;
    private final ClientOptions options;
    private final BrokerRegistry builtIn;
    private final RegistryClient registry;
    private final Map<RecordPart, Map<String, SchemaEncoder>> byTopic = new EnumMap<>(RecordPart.class);
    private final Map<Integer, ParsedSchema> byId = new HashMap<>();
    private Optional<String> needsDefaults; // the topic, until the first record
    private long blankLines;

    EncodingFormat(
            LineFormat format,
            Map<RecordPart, Choice> choices,
            ClientOptions options,
            Optional<RegistryTransport> external,
            Optional<String> topic) {
        this.format = format;
        this.choices = choices;
        this.options = options;
        this.builtIn = new BrokerRegistry(options);
        this.registry = new RegistryClient(NodeRuntime.SYSTEM, external.orElse(builtIn));
        this.needsDefaults = topic.filter(name -> external.isEmpty());
    }

    /** Skips a blank line that cannot be encoded. With a string schema, such a line is a value. */
    @Override
    public Optional<ProducerRecord<byte[], byte[]>> parse(byte[] line) {
        needsDefaults.ifPresent(this::addDefaults);
        needsDefaults = Optional.empty();
        try {
            return encodeParts(format.parse(line));
        } catch (IllegalArgumentException e) {
            if (!new String(line, StandardCharsets.UTF_8).isBlank()
                    || choices.values().stream()
                            .allMatch(choice -> choice.schema().isEmpty())) {
                throw e;
            }
            blankLines++;
            return Optional.empty();
        }
    }

    /** Returns the number of skipped blank lines. */
    long blankLines() {
        return blankLines;
    }

    private Optional<ProducerRecord<byte[], byte[]>> encodeParts(Optional<ProducerRecord<byte[], byte[]>> parsed) {
        return choices.isEmpty()
                ? parsed
                : parsed.map(record -> new ProducerRecord<>(
                        record.topic(),
                        record.partition(),
                        record.timestampMs(),
                        encode(record, RecordPart.KEY, record.key()),
                        encode(record, RecordPart.VALUE, record.value()),
                        record.headers()));
    }

    private void addDefaults(String topic) {
        try (BrokerRegistry broker = new BrokerRegistry(options, DEFAULTS_TIMEOUT)) {
            RegistryTransport.Reply reply =
                    broker.send("GET", "/schemas/required/" + RegistryTransport.segment(topic), "");
            if (reply.status() == HttpURLConnection.HTTP_OK) {
                JsonNode ids = reply.json();
                for (RecordPart part : RecordPart.values()) {
                    Optional<SchemaSelector> schema =
                            ids.optional(part.label()).map(id -> SchemaSelector.ofId(id.asInt()));
                    choices.putIfAbsent(part, new Choice(schema, Optional.empty()));
                }
            }
        } catch (IOException e) {
            // Kafka has no registry. In any other case, a topic that requires a schema rejects the plain records.
        }
    }

    private byte[] encode(ProducerRecord<byte[], byte[]> record, RecordPart part, byte[] json) {
        Choice choice = choices.get(part);
        if (json == null || choice == null || choice.schema().isEmpty()) {
            return json;
        }
        for (RecordHeader header : record.headers()) {
            if (header.key().equals(Encoded.headerOf(part))) {
                return json;
            }
        }
        SchemaEncoder encoder = byTopic.computeIfAbsent(part, none -> new HashMap<>())
                .computeIfAbsent(record.topic(), topic -> load(choice, part.defaultSubject(topic)));
        try {
            return encoder.encode(json);
        } catch (SchemaException e) {
            throw new IllegalArgumentException(
                    "has a " + part.label() + " that does not match schema " + encoder.id() + ": " + e.getMessage(), e);
        }
    }

    private SchemaEncoder load(Choice choice, String topicSubject) {
        try {
            int id = registry.idOf(choice.schema().orElseThrow(), topicSubject);
            if (!byId.containsKey(id)) {
                byId.put(id, registry.fetchForEncoding(id));
            }
            return new SchemaEncoder(id, byId.get(id), choice.message());
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot be encoded: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        builtIn.close();
    }
}
