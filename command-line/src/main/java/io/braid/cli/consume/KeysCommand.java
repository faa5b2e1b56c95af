package io.braid.cli.consume;

import io.braid.cli.connection.BrokerRegistry;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.JsonBytes;
import io.braid.cli.console.Progress;
import io.braid.cli.settings.KafkaSettings;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.KeyListOptions;
import io.braid.client.consumer.KeyListPage;
import io.braid.protocol.json.Json;
import io.braid.protocol.keys.KeyApis;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "keys",
        description = {
            "List the keys of a topic with key.index=true, in the order of their bytes.",
            "Omits a key whose latest record is a tombstone."
        })
public final class KeysCommand extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", description = "The topic name.")
    private String topic;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "List only the keys that start with TEXT.")
    private String prefix = "";

    @Option(
            names = "--latest",
            description = "Also print each key's latest value after a tab, or its latest record with --json.")
    private boolean latest;

    @Option(
            names = {"-n", "--max"},
            paramLabel = "N",
            description = "Exit after N keys.")
    private Optional<Long> max = Optional.empty();

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Override
    protected void run() {
        long left = max.orElse(Long.MAX_VALUE);
        if (left < 1) {
            throw CliException.usage("--max must be at least 1");
        }
        KeyListOptions range = range();
        Map<String, String> settings = options.settings(Map.of());
        ConsumerBuilder<byte[], byte[]> builder = Consumer.builder(
                        options.reachable(), Deserializer.bytes(), Deserializer.bytes())
                .client(options::setUp);
        try (BrokerRegistry builtIn = new BrokerRegistry(options)) {
            RecordPrinter printer =
                    OutputOptions.withKeys("\t", json()).printer(console, json(), registry.decoder(settings, builtIn));
            registry.removeUsed(settings);
            options.warn(console, KafkaSettings.apply(settings, builder));
            try (Consumer<byte[], byte[]> consumer = builder.build()) {
                list(consumer, range, left, printer);
            }
        }
    }

    private KeyListOptions range() {
        try {
            KeyListOptions range = KeyListOptions.withPrefix(prefix.getBytes(StandardCharsets.UTF_8));
            return latest ? range.withLatest() : range;
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--" + e.getMessage());
        }
    }

    private void list(Consumer<byte[], byte[]> consumer, KeyListOptions range, long maxKeys, RecordPrinter printer) {
        boolean partial = false;
        Optional<KeyListOptions> next = Optional.of(range);
        for (long left = maxKeys; left > 0 && next.isPresent(); ) {
            KeyListPage<byte[], byte[]> page =
                    consumer.keys(topic, next.get().limit((int) Math.min(left, KeyApis.MAX_LISTED_KEYS)));
            if (latest) {
                page.latest().forEach(printer::print);
            } else {
                page.keys().forEach(this::print);
            }
            console.flush();
            left -= page.keys().size();
            partial |= page.partial();
            next = page.next().map(range::after);
        }
        if (partial) {
            fail(
                    "keys may be missing, because topic " + topic
                            + " has a key above 1 MiB in the listed range, or a shard has lost records; see braid health, or print all keys with braid consume");
        }
    }

    private void print(byte[] key) {
        if (json()) {
            Map<String, Object> line = new LinkedHashMap<>();
            JsonBytes.put(line, "key", key);
            console.line(Json.of(line));
        } else {
            console.write(Progress.isTerminal(1) ? PlainRecordPrinter.escaped(key) : key);
            console.line("");
        }
    }
}
