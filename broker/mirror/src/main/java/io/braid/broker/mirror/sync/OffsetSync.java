package io.braid.broker.mirror.sync;

import io.braid.image.MirrorLink;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Runs the rounds that copy a link's group offsets. Owned by the sync thread; blocks.
 *
 * <p>Once a topic is stopping, coordinators accept only the promotion's last copy, which waits for offsets in open
 * transactions at the source. If this cluster has offsets that the source lacks, that copy also waits 5 s for about
 * every 30,000 of them.
 */
final class OffsetSync {
    /** With the pause, this waits about 10 s for coordinators to load and for leaders to be elected. */
    private static final int ATTEMPTS = 100;

    private static final long PAUSE_MS = 100;

    private final LocalLink local;
    private final OffsetTarget target;
    private final AbsentOffsets absent;
    private SyncNotes notes = new SyncNotes();
    private SyncNotes sourceNotes = new SyncNotes();
    private boolean overflowed;

    /** The previous pass, or null if the next round must read everything. */
    private OffsetPass previous;

    /** The link's generation when that pass started. It changes when an operator deletes a copy, and thus its offsets. */
    private int generation;

    OffsetSync(LocalLink local, OffsetTarget target, LongSupplier clockMs) {
        this.local = local;
        this.target = target;
        this.absent = new AbsentOffsets(clockMs);
    }

    SyncNotes notes() {
        return notes;
    }

    /** Returns whether only a complete round will retry all offsets that could not be copied. */
    boolean needsCompleteRound() {
        return overflowed || !sourceNotes.gaps().isEmpty();
    }

    /** Makes the next round read everything. */
    void reset() {
        previous = null;
    }

    /** Runs one round, and returns whether it read every offset. */
    boolean run(SourceCatalog catalog) {
        MirrorLink link = local.link();
        OffsetPass earlier = link.generation() == generation ? previous : null;
        generation = link.generation();
        previous = null;
        OffsetPass pass = new OffsetPass(local, target, catalog, absent, link::selects, false);
        if (earlier != null) {
            pass.retry(earlier);
        }
        boolean complete;
        try {
            complete = catalog.offsets(earlier == null, false, pass);
        } catch (SyncException e) {
            pass.flush(); // one unavailable coordinator must not hold back the other groups
            throw e;
        }
        pass.flush();
        boolean compared = !complete || pass.compareWithLocalGroups();
        pass.flush();
        if (complete) {
            sourceNotes = pass.sourceNotes();
        } else {
            sourceNotes.addAll(pass.sourceNotes());
        }
        // Each pass retries the offsets that were not copied, and so renews their notes, unless it has dropped some.
        if (overflowed && !complete) {
            pass.notes().addAll(notes);
        }
        notes = pass.notes();
        notes.addAll(sourceNotes);
        overflowed = pass.overflowed() || !compared || (overflowed && !complete);
        absent.retain(pass::hasDeferred);
        previous = pass;
        return complete;
    }

    /** Implements {@link LinkSync#finishOffsets}. */
    List<SyncNote> finish(SourceCatalog catalog, Predicate<String> topics) {
        reset(); // a catalog that reads by change now skips the changes to other topics
        OffsetPass pass = new OffsetPass(local, target, catalog, absent, topics.and(local.link()::selects), true);
        catalog.offsets(true, true, pass);
        pass.flush();
        boolean compared = false;
        for (int attempt = 0; ; attempt++) {
            compared = compared || pass.compareWithLocalGroups();
            pass.flush();
            pass.awaitDeletions();
            if (compared && !pass.unavailable() && !pass.overflowed()) {
                pass.notes().addAll(pass.sourceNotes());
                return pass.notes().list();
            }
            if (attempt == ATTEMPTS || pass.overflowed()) {
                throw new SyncException("cannot copy all group offsets, because a leader or group coordinator of this"
                        + " cluster is unavailable");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
            pass.retry(pass);
        }
    }
}
