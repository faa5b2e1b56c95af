package io.braid.simulation.live;

import io.braid.broker.writer.KeyWrite;
import io.braid.broker.writer.KeysAppended;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.records.CommandId;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;

/** Knows the result of each command, and compares a scan of the accounts with them. */
final class TransferOracle {
    private final World world;
    private final Map<String, Transfer> transfers = new TreeMap<>();
    private final Map<String, Long> acknowledgedOffsets = new HashMap<>();

    /** The stored command of each id. */
    private final Map<Long, String> owners = new HashMap<>();

    private final List<Transfer> reused = new ArrayList<>();
    private final Map<String, Transfer> sentOnce = new HashMap<>();
    private long idHash;

    /** The balance is absolute after a condition, and unknown in a deposit. */
    record Posting(String transfer, long amount, OptionalLong balance) {
        static Posting parse(String value) {
            String[] parts = value.split(" ", -1);
            return new Posting(
                    parts[0],
                    Long.parseLong(parts[1]),
                    parts[2].isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(parts[2])));
        }

        String text() {
            return transfer + " " + amount + " " + (balance.isPresent() ? Long.toString(balance.getAsLong()) : "");
        }
    }

    /** A command. Its keys stay the same in every attempt. Without an id, it has only one attempt. */
    static final class Transfer {
        final String name;
        final CommandId id;
        final List<KeyWrite> keys;

        /** The offsets by the index of the key. Null until there is a result, and empty after a conflict. */
        Map<Integer, Long> offsets;

        Transfer(String name, CommandId id, List<KeyWrite> keys) {
            this.name = name;
            this.id = id;
            this.keys = keys;
        }
    }

    TransferOracle(World world) {
        this.world = world;
    }

    /** Sometimes returns the id of the previous command, which may still be running, with other content. */
    CommandId newId(SeededRandom random) {
        idHash = idHash != 0 && random.oneIn(5) ? idHash : random.nextLong();
        return CommandId.of(idHash, random.nextInt());
    }

    /** Registers an append to one key whose result may never arrive. */
    void onSentOnce(Transfer transfer) {
        sentOnce.put(transfer.name, transfer);
    }

    void onReused(Transfer transfer) {
        reused.add(transfer);
    }

    void onResult(Transfer transfer, KeysAppended result) {
        Map<Integer, Long> offsets = new TreeMap<>();
        result.stored().forEach((index, stored) -> offsets.put(index, stored.baseOffset()));
        world.check(
                transfer.offsets == null || transfer.offsets.equals(offsets),
                "a retry returns the first result",
                () -> transfer.name + ": " + transfer.offsets + ", then " + result);
        transfer.offsets = offsets;
        if (!offsets.isEmpty() && transfer.id != null) {
            String owner = owners.computeIfAbsent(transfer.id.producerId(), id -> transfer.name);
            world.check(owner.equals(transfer.name), "an id stores one command", () -> owner + " and " + transfer.name);
        }
        transfers.put(transfer.name, transfer);
        // A deposit into one account waits for no transaction, so an open one can still hide it.
        if (transfer.keys.size() > 1 || transfer.keys.get(0).isConditional()) {
            offsets.forEach((index, offset) -> acknowledgedOffsets.merge(
                    Utils.utf8(transfer.keys.get(index).key()), offset, Math::max));
        }
        world.tally.count(
                offsets.isEmpty()
                        ? "transfers rejected"
                        : result.isDuplicate() ? "transfers repeated" : "transfers stored");
    }

    /** Returns the lowest offset that a load of an account may return as its last from now on. */
    long acknowledgedOffset(String account) {
        return acknowledgedOffsets.getOrDefault(account, KeyVersion.NO_RECORD);
    }

    /** @param records all committed records of the accounts, in the order of their partitions */
    void verify(List<ConsumerRecord<String, String>> records) {
        for (ConsumerRecord<String, String> record : records) {
            Transfer transfer = sentOnce.get(Posting.parse(record.value()).transfer());
            if (transfer != null && transfer.offsets == null) {
                transfer.offsets = Map.of(0, record.offset());
                transfers.put(transfer.name, transfer);
            }
        }
        for (Transfer transfer : reused) {
            world.check(
                    !owners.getOrDefault(transfer.id.producerId(), transfer.name)
                            .equals(transfer.name),
                    "a retry is no reuse of its id",
                    () -> transfer.name);
        }
        Set<String> expected = new TreeSet<>();
        for (Transfer transfer : transfers.values()) {
            transfer.offsets.forEach((index, offset) -> {
                KeyWrite key = transfer.keys.get(index);
                if (key.topic().name().equals(TransferWorkload.HISTORY)) {
                    expected.add(transfer.name + " in " + Utils.utf8(key.key()) + "@" + offset);
                }
            });
        }
        Map<String, NavigableMap<Long, String>> histories = new TreeMap<>();
        Map<String, Long> balances = new HashMap<>();
        for (ConsumerRecord<String, String> record : records) {
            Posting posting = Posting.parse(record.value());
            String found = posting.transfer() + " in " + record.key() + "@" + record.offset();
            world.check(expected.remove(found), "a command is stored once, and only if it succeeds", () -> found);
            long balance = balances.merge(record.key(), posting.amount(), Long::sum);
            world.check(
                    posting.balance().orElse(balance) == balance,
                    "a condition excludes other writes",
                    () -> found + " leaves " + balance + ", not " + posting.balance());
            histories.computeIfAbsent(record.key(), unused -> new TreeMap<>()).put(record.offset(), posting.transfer());
        }
        world.check(expected.isEmpty(), "a command is stored in all its keys", expected::toString);
        checkSerializable(histories);
    }

    /** Orders the commands by their writes, and each reader between the two writes around its version. Rejects a cycle. */
    private void checkSerializable(Map<String, NavigableMap<Long, String>> histories) {
        Map<String, Set<String>> after = new TreeMap<>();
        transfers.keySet().forEach(name -> after.put(name, new HashSet<>()));
        histories
                .values()
                .forEach(history -> history.forEach((offset, name) -> Optional.ofNullable(history.lowerEntry(offset))
                        .ifPresent(earlier -> after.get(name).add(earlier.getValue()))));
        for (Transfer transfer : transfers.values()) {
            for (KeyWrite key : transfer.keys) {
                if (key.records().isEmpty() && !transfer.offsets.isEmpty()) {
                    NavigableMap<Long, String> history = histories.getOrDefault(Utils.utf8(key.key()), new TreeMap<>());
                    long read = key.ifVersion().orElseThrow().offset();
                    Optional.ofNullable(history.get(read)).ifPresent(after.get(transfer.name)::add);
                    Optional.ofNullable(history.higherEntry(read))
                            .ifPresent(next -> after.get(next.getValue()).add(transfer.name));
                }
            }
        }
        while (!after.isEmpty()) {
            world.check(
                    after.values().removeIf(earlier -> earlier.stream().noneMatch(after::containsKey)),
                    "atomic appends are serializable",
                    () -> "a cycle among " + after);
        }
    }
}
