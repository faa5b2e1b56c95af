package io.braid.broker.writer;

import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReader;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reads and lists keys with the sender's permissions. Runs on the sender's loop.
 *
 * @param patient see {@link KeyReader#read}
 */
public record KeyReads(DataService data, Sender from, boolean patient) implements KeyReader.Transport {
    private static final long TIMEOUT_MS = 5_000;

    public CompletableFuture<KeyList> list(KeyListQuery query) {
        return KeyReader.list(query, this, TIMEOUT_MS, patient);
    }

    public CompletableFuture<KeyResult> read(KeyQuery query) {
        return KeyReader.read(query, this, TIMEOUT_MS, patient);
    }

    @Override
    public List<Integer> guessLeaders(List<byte[]> keys) {
        return List.of(KeyApis.ANY_BROKER);
    }

    @Override
    public CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request) {
        return data.load(from, request).exceptionally(failure -> KeyReader.lost(failure.toString()));
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        var unused = from.loop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public long nowMs() {
        return NodeRuntime.of(from.loop()).monotonicMs();
    }
}
