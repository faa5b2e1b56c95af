package io.braid.simulation.live;

import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.handler.Futures;
import io.braid.broker.writer.KeyWrite;
import io.braid.broker.writer.KeysAppended;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyReader;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.records.CommandId;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.live.TransferOracle.Posting;
import io.braid.simulation.live.TransferOracle.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Loads accounts, decides, and repeats the command on any node until it has a result. */
final class TransferClient extends Actor {
    private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e");
    private static final int HISTORY_RECORDS = 50;
    private static final long READ_TIMEOUT_MS = 5_000;

    private final Nodes nodes;
    private final TransferOracle oracle;
    private final String name;
    private final SeededRandom random;
    private final List<Transfer> stored = new ArrayList<>();
    private int commands;
    private Transfer pending;

    TransferClient(Cluster cluster, Nodes nodes, TransferOracle oracle, String name) {
        super(cluster);
        this.nodes = nodes;
        this.oracle = oracle;
        this.name = name;
        this.random = world.random(name);
    }

    void run() throws InterruptedException {
        while (world.isWriting() || pending != null) {
            nodes.visit(name, random, this::step);
        }
    }

    private void step(Nodes.Visit visit) throws Exception {
        if (pending == null && random.oneIn(6)) {
            appendTogether(visit);
            return;
        }
        if (pending == null) {
            pending = !stored.isEmpty() && random.oneIn(8)
                    ? random.pick(stored)
                    : decide(visit).orElse(null);
        }
        Transfer transfer = pending;
        if (transfer == null) {
            return;
        }
        Optional<KeysAppended> result = orEmpty(
                visit,
                () -> visit.writer()
                        .append(sender(visit), transfer.keys, Optional.of(transfer.id))
                        .exceptionally(failure -> {
                            if (Errors.forException(failure) != CommandId.REUSED) {
                                throw new CompletionException(Errors.maybeUnwrapException(failure));
                            }
                            oracle.onReused(transfer);
                            return new KeysAppended(Map.of(), Map.of());
                        }));
        if (result.isPresent()) {
            oracle.onResult(transfer, result.get());
        }
        if (result.isPresent() && !random.oneIn(5)) { // otherwise the response is lost
            pending = null;
            if (!result.get().stored().isEmpty()) {
                stored.add(transfer);
            }
        }
    }

    /** Sends conditional appends without ids in one pass of the event loop, so that they can share a batch. None is repeated. */
    private void appendTogether(Nodes.Visit visit) throws Exception {
        Optional<TopicImage> history = visit.image().topic(TransferWorkload.HISTORY);
        List<Transfer> together = new ArrayList<>();
        for (int i = 0; i < 4 && history.isPresent(); i++) {
            String account = random.pick(ACCOUNTS);
            load(visit, account).ifPresent(page -> {
                String command = name + "-" + commands++;
                Posting posting = new Posting(command, 1, OptionalLong.of(balance(page) + 1));
                together.add(new Transfer(
                        command, null, List.of(key(history.get(), account, page.version(), posting.text()))));
            });
        }
        together.forEach(oracle::onSentOnce);
        var unused = orEmpty(
                visit,
                () -> Futures.all(together.stream()
                        .map(transfer -> visit.writer()
                                .append(sender(visit), transfer.keys, Optional.empty())
                                .thenAccept(result -> oracle.onResult(transfer, result)))
                        .toList()));
    }

    /** Writes one or two accounts. A conditional command may read a further one, and any command may update the table. */
    private Optional<Transfer> decide(Nodes.Visit visit) throws Exception {
        Optional<TopicImage> history = visit.image().topic(TransferWorkload.HISTORY);
        Optional<TopicImage> table = visit.image().topic(TransferWorkload.TABLE);
        if (history.isEmpty() || table.isEmpty()) {
            return Optional.empty();
        }
        String command = name + "-" + commands++;
        boolean deposit = random.oneIn(4);
        int written = 1 + random.below(2);
        int[] accounts = random.ints(0, ACCOUNTS.size())
                .distinct()
                .limit(written + (deposit ? 0 : random.below(2)))
                .toArray();
        long amount = random.between(1, 100);
        List<KeyWrite> keys = new ArrayList<>();
        for (int index : accounts) {
            String account = ACCOUNTS.get(index);
            Optional<KeyPage> page = deposit ? Optional.empty() : load(visit, account);
            if (!deposit && page.isEmpty()) {
                return Optional.empty();
            }
            long change = keys.isEmpty() ? amount : -amount;
            Posting posting = new Posting(
                    command,
                    change,
                    page.map(loaded -> OptionalLong.of(balance(loaded) + change))
                            .orElse(OptionalLong.empty()));
            keys.add(key(
                    history.get(),
                    account,
                    page.flatMap(KeyPage::version),
                    keys.size() < written ? posting.text() : null));
        }
        if (random.oneIn(8)) {
            keys.clear(); // so that commands with one id can have no common topic
        }
        if (keys.isEmpty() || random.oneIn(4)) {
            keys.add(key(table.get(), "last", Optional.empty(), command));
        }
        return Optional.of(new Transfer(command, oracle.newId(random), keys));
    }

    /** @param value null if the key is only read */
    private static KeyWrite key(TopicImage topic, String key, Optional<KeyVersion> version, String value) {
        List<SimpleRecord> records = value == null
                ? List.of()
                : List.of(new SimpleRecord(System.currentTimeMillis(), Utils.utf8(key), Utils.utf8(value)));
        return new KeyWrite(topic, true, Utils.utf8(key), OptionalInt.empty(), version, Optional.empty(), records);
    }

    /** Returns the newest records, back to a known balance, or empty if the load has failed. */
    private Optional<KeyPage> load(Nodes.Visit visit, String account) throws Exception {
        long acknowledged = oracle.acknowledgedOffset(account);
        KeyQuery query = KeyQuery.latest(TransferWorkload.HISTORY, List.of(Utils.utf8(account)))
                .withLimits(HISTORY_RECORDS, 1 << 20);
        Optional<KeyPage> page = orEmpty(visit, () -> read(visit, query))
                .map(KeyResult::page)
                .filter(found -> found.version().isPresent());
        page.ifPresent(found -> world.check(
                found.version().orElseThrow().offset() >= acknowledged,
                "a load shows every acknowledged write",
                () -> account + " is at " + found.version() + ", but offset " + acknowledged + " was acknowledged"));
        return page.filter(found -> !found.more()
                || found.records().stream()
                        .anyMatch(record -> posting(record).balance().isPresent()));
    }

    /** Adds the deposits after the newest known balance. */
    private static long balance(KeyPage newestFirst) {
        long deposits = 0;
        for (KeyRecord record : newestFirst.records()) {
            Posting posting = posting(record);
            if (posting.balance().isPresent()) {
                return posting.balance().getAsLong() + deposits;
            }
            deposits += posting.amount();
        }
        return deposits;
    }

    private static Posting posting(KeyRecord record) {
        return Posting.parse(Utils.utf8(record.value()));
    }

    private <T> Optional<T> orEmpty(Nodes.Visit visit, Supplier<CompletableFuture<T>> call) throws Exception {
        return visit.call(() -> call.get().handle((result, failure) -> {
            Throwable cause = failure == null ? null : Errors.maybeUnwrapException(failure);
            if (cause != null) {
                world.log(name + " failed: " + cause);
            }
            if (cause != null && !(cause instanceof ApiException || cause instanceof KeyReadException)) {
                throw new CompletionException(cause);
            }
            return Optional.ofNullable(result);
        }));
    }

    private static Sender sender(Nodes.Visit visit) {
        return new Sender(Nodes.CALLER, visit.loop(), pauseMs -> {}, () -> false);
    }

    static CompletableFuture<KeyResult> read(Nodes.Visit visit, KeyQuery query) {
        return KeyReader.read(query, new Loads(visit), READ_TIMEOUT_MS, false);
    }

    private record Loads(Nodes.Visit visit) implements KeyReader.Transport {
        @Override
        public List<Integer> guessLeaders(List<byte[]> keys) {
            return List.of(KeyApis.ANY_BROKER);
        }

        @Override
        public CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request) {
            return Probes.read(visit.writer(), "data", DataService.class)
                    .load(sender(visit), request)
                    .exceptionally(failure -> KeyReader.lost(failure.toString()));
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            var unused = visit.loop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
        }

        @Override
        public long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(visit.loop().ticker().nanoTime());
        }
    }
}
