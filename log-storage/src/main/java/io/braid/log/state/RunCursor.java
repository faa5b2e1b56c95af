package io.braid.log.state;

import java.io.IOException;

/**
 * Looks up and iterates over the entries of one run. Ascending lookups continue in the current block, and consecutive
 * blocks are read ahead. Owned by one thread; blocks.
 */
final class RunCursor implements StateSource {
    private final StateRun run;
    private final int maxReadAhead;
    private final boolean mayBlock;
    private final StateKey key = new StateKey();
    private final StateKey target = new StateKey();
    private final StateValue block = new StateValue();
    private final StateValue value = new StateValue();

    /** The bytes of the file from {@link #windowStart} to {@link #windowEnd}. */
    private byte[] window = new byte[0];

    private long windowStart;
    private long windowEnd;

    private GroupIndex index;
    private int group;
    private int blockInGroup;
    private int valueStart;
    private int valueLength;

    /** Whether the cursor is on the first entry that is not below {@link #target}. */
    private boolean positioned;

    /** Whether {@link #next} must still return the current entry. */
    private boolean unread;

    /** @param mayBlock false to throw {@link WouldBlockException} instead of waiting for the disk */
    RunCursor(StateRun run, int maxReadAhead, boolean mayBlock) {
        this.run = run;
        this.maxReadAhead = maxReadAhead;
        this.mayBlock = mayBlock;
    }

    /** Moves to the entry with this key, and returns whether it exists. */
    boolean find(StateKey wanted, long hash) throws IOException {
        int found = run.groupOf(wanted);
        if (found == run.groups() || !indexOf(found, true).mayContain(hash)) {
            return false;
        }
        seek(wanted);
        return key.compare(wanted) == 0;
    }

    /** Makes {@link #next} return the first entry whose key is not below this one. */
    void seek(StateKey wanted) throws IOException {
        boolean ahead = positioned && wanted.compare(target) >= 0 && !index.endsBefore(blockInGroup, wanted);
        positioned = false;
        unread = false;
        if (!ahead) {
            group = run.groupOf(wanted);
            if (group == run.groups()) {
                index = null;
                return;
            }
            index = indexOf(group, true);
            enter(index.blockOf(wanted));
        }
        while (key.compare(wanted) < 0) {
            decode();
        }
        target.set(wanted);
        positioned = true;
        unread = true;
    }

    @Override
    public boolean next() throws IOException {
        if (unread || index == null) {
            unread = false;
            return index != null;
        }
        positioned = false;
        if (block.remaining() > 0) {
            decode();
        } else if (blockInGroup + 1 < index.blocks()) {
            enter(blockInGroup + 1);
        } else if (++group < run.groups()) {
            index = indexOf(group, false);
            enter(0);
        } else {
            index = null;
            return false;
        }
        target.set(key);
        positioned = true;
        return true;
    }

    private GroupIndex indexOf(int number, boolean keep) throws IOException {
        GroupIndex found = mayBlock ? run.index(number, keep) : run.cached(number);
        if (found == null) {
            throw new WouldBlockException();
        }
        return found;
    }

    /** Moves to the first entry of a block in the current group. */
    private void enter(int number) throws IOException {
        long start = index.start(number);
        int length = (int) (index.end(number) - start);
        if (start < windowStart || start + length > windowEnd) {
            fill(start, length);
        }
        int from = (int) (start - windowStart);
        if (mayBlock) {
            run.check(window, from, length, start);
        } else if (!run.isIntact(window, from, length, start)) {
            throw new WouldBlockException(); // Reporting the corruption deletes the file.
        }
        blockInGroup = number;
        block.wrap(window, from, length - RunFormat.CRC_BYTES);
        key.set(0, 0, 0, 0);
        decode();
    }

    private void fill(long start, int needed) throws IOException {
        long last = windowEnd - windowStart;
        boolean sequential = start >= windowStart && start <= windowEnd + RunFormat.BLOCK_BYTES;
        long ahead = Math.min(sequential ? Math.min(2 * last, maxReadAhead) : 0, run.fileBytes() - start);
        int length = (int) Math.max(needed, ahead);
        if (window.length < length || window.length > Math.max(length, maxReadAhead)) {
            window = new byte[Math.max(length, RunFormat.BLOCK_BYTES + RunFormat.CRC_BYTES)];
        }
        windowStart = start;
        windowEnd = start;
        if (mayBlock) {
            run.read(window, length, start);
        } else if (!run.cachedPages().tryRead(window, length, start)) {
            throw new WouldBlockException();
        }
        windowEnd = start + length;
    }

    private void decode() {
        long header = block.get();
        int shared = (int) header & 3;
        key.part(shared, key.part(shared) + block.get());
        for (int i = shared + 1; i < StateKey.PARTS; i++) {
            key.part(i, block.get());
        }
        valueLength = (int) (header >>> 2) - 1;
        valueStart = block.position();
        block.skip(Math.max(0, valueLength));
    }

    @Override
    public StateKey key() {
        return key;
    }

    @Override
    public StateValue value() {
        return valueLength < 0 ? null : value.wrap(window, valueStart, valueLength);
    }
}
