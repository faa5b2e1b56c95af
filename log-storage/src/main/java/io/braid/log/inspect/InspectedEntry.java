package io.braid.log.inspect;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * An entry with valid checksums, found by {@link LogInspection}.
 *
 * @param file the segment file
 * @param position the position of the entry header, or of the batch in a rewritten segment
 * @param lsn the entry's LSN; 0 in a compacted segment
 * @param type batch, epoch-start, log-start, log-starts, copy-note, topic-deleted or truncation, as in
 * docs/internals/on-disk-format.md
 * @param leaderEpoch the leader epoch in which the entry was written
 * @param offset the base offset of a batch, the new offset of a log start entry, or the bits of a copy note
 * @param batch the record batch between position and limit, valid until the visitor returns; empty for other
 *     entries
 * @param copied whether the batch was copied from another cluster
 */
public record InspectedEntry(
        Path file,
        long position,
        long lsn,
        String type,
        int leaderEpoch,
        Uuid topicId,
        int partition,
        long offset,
        Optional<ByteBuffer> batch,
        boolean copied) {}
