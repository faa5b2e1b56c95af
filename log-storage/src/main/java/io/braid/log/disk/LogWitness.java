package io.braid.log.disk;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records the end LSN of each log of a directory in shared memory, so that the next process can verify that recovery
 * has found every appended entry. The directory's own files cannot prove that: a volume that has lost its page cache
 * can look exactly like one whose process was killed earlier (decision 61). Thread-safe.
 *
 * <p>The region {@code braid-RUN} has a slot for each shard: its id and its end LSN, as big-endian int64. An LSN of 0
 * leaves nothing to verify. The empty file {@code witness.ID.RUN.STATE} in the directory names the region. Each process
 * has a new region, so a copy or an old snapshot of the directory never finds outdated slots.
 */
public final class LogWitness {
    private static final Pattern MARKER =
            Pattern.compile("witness\\.([\\w-]{22})\\.([\\w-]{22})\\.(stopped|registered|unverified)");
    private static final String REGION_PREFIX = "braid-";
    private static final int SLOT_BYTES = 2 * Long.BYTES;
    private static final int PAGE_BYTES = 4096;

    private final Path directory;
    private final SharedMemory memory;
    private final String run;
    private final Map<Integer, Slot> slots = new HashMap<>();
    private ByteBuffer page;
    private IOException failure;
    private Marker marker;

    /** The directory's history since the broker's last registration. */
    private enum State {
        /** A process has flushed everything, and none has registered since. */
        STOPPED,
        /** The process that registered has not stopped cleanly. */
        REGISTERED,
        /** Entries may have been lost unnoticed. Only a registration ends this state; a clean shutdown does not. */
        UNVERIFIED
    }

    private record Marker(String id, String run, State state) {
        static Optional<Marker> parse(Path file) {
            return Optional.of(MARKER.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Marker(
                            name.group(1),
                            name.group(2),
                            State.valueOf(name.group(3).toUpperCase(Locale.ROOT))));
        }

        String name() {
            return String.join(".", "witness", id, run, state.name().toLowerCase(Locale.ROOT));
        }
    }

    /** The end LSN of one log. Owned by the log's owner. */
    public static final class Slot {
        private final ByteBuffer bytes;

        private Slot(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        /** Returns the LSN that recovery must reach. */
        public long endLsn() {
            return bytes.getLong(Long.BYTES);
        }

        /** Sets the LSN, after an append and before its acknowledgment, or before entries are removed. */
        public void endLsn(long lsn) {
            VarHandle.releaseFence(); // a kill must not find the slot ahead of the log's mapping
            bytes.putLong(Long.BYTES, lsn);
        }
    }

    private LogWitness(Path directory, SharedMemory memory, String run) {
        this.directory = directory;
        this.memory = memory;
        this.run = run;
    }

    /**
     * Takes over the slots of the previous process. The caller must fsync the directory before the first append.
     *
     * @param flushed whether the directory is new, or was closed cleanly
     */
    public static LogWitness open(Path directory, boolean flushed, SharedMemory memory, NodeRuntime runtime)
            throws IOException {
        LogWitness witness =
                new LogWitness(directory, memory, runtime.randomUuid().toString());
        try {
            witness.succeed(
                    DurableFiles.list(directory).stream()
                            .flatMap(file -> Marker.parse(file).stream())
                            .toList(),
                    flushed);
            return witness;
        } catch (IOException e) {
            witness.delete();
            throw e;
        }
    }

    private synchronized void succeed(List<Marker> earlier, boolean flushed) throws IOException {
        marker = earlier.isEmpty() ? null : earlier.get(0);
        Optional<ByteBuffer> region =
                flushed || earlier.size() != 1 ? Optional.empty() : memory.read(REGION_PREFIX + marker.run);
        addPage();
        ByteBuffer old = region.orElse(ByteBuffer.allocate(0));
        while (old.remaining() >= SLOT_BYTES) {
            int shard = (int) old.getLong();
            long endLsn = old.getLong();
            if (endLsn > 0) {
                slot(shard).endLsn(endLsn);
            }
        }
        if (region.isPresent()) {
            mark(new Marker(marker.id, run, marker.state));
        } else {
            boolean verified = flushed && earlier.stream().noneMatch(one -> one.state == State.UNVERIFIED);
            mark(new Marker(run, run, verified ? State.STOPPED : State.UNVERIFIED));
        }
        for (Marker replaced : earlier) {
            Files.deleteIfExists(directory.resolve(replaced.name()));
            memory.delete(REGION_PREFIX + replaced.run);
        }
    }

    /** A rename is atomic, and needs no space on a full disk. */
    private void mark(Marker next) throws IOException {
        if (marker == null) {
            Files.createFile(directory.resolve(next.name()));
        } else {
            Files.move(
                    directory.resolve(marker.name()), directory.resolve(next.name()), StandardCopyOption.ATOMIC_MOVE);
        }
        marker = next;
    }

    /** Returns the slot of a shard, which it keeps until the process ends. */
    public synchronized Slot slot(int shard) throws IOException {
        Slot slot = slots.get(shard);
        if (slot == null) {
            int at = slots.size() * SLOT_BYTES % PAGE_BYTES;
            if (at == 0 && !slots.isEmpty()) {
                addPage();
            }
            slot = new Slot(page.slice(at, SLOT_BYTES).putLong(0, shard));
            slots.put(shard, slot);
        }
        return slot;
    }

    /** Continues on the heap if shared memory fails, after deleting the region, which would otherwise miss appends. */
    private void addPage() throws IOException {
        if (failure == null) {
            try {
                page = memory.extend(REGION_PREFIX + run, (long) slots.size() * SLOT_BYTES, PAGE_BYTES);
                return;
            } catch (IOException e) {
                delete();
                failure = e;
            }
        }
        page = ByteBuffer.allocate(PAGE_BYTES);
    }

    /** Returns the reason why the next process will not find the slots, if there is one. */
    public synchronized Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Returns an id that stays the same as long as each process takes over the slots of its predecessor. Under one id,
     * recovery reports every lost entry.
     */
    public synchronized String id() {
        return marker.id;
    }

    /** Returns whether the logs were flushed after the last registration, and can have lost nothing unnoticed. */
    public synchronized boolean stoppedCleanly() {
        return marker.state == State.STOPPED;
    }

    /** Returns whether entries may have been lost unnoticed since the last registration. */
    public synchronized boolean isUnverified() {
        return marker.state == State.UNVERIFIED;
    }

    /** Records that the controllers know the directory's state, and that the new broker epoch is stored durably. */
    public synchronized void onRegistered() throws IOException {
        mark(new Marker(marker.id, run, State.REGISTERED));
    }

    /** Returns whether no log has entries left to verify. Call after closing the logs. */
    public synchronized boolean isSettled() {
        return slots.values().stream().allMatch(slot -> slot.endLsn() == 0);
    }

    /** Deletes the region. */
    public void delete() throws IOException {
        memory.delete(REGION_PREFIX + run);
    }
}
