package io.braid.simulation.log;

import io.braid.simulation.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** The guarantees that a replica has given, which outlive its processes. */
final class Promises {
    static final String DURABLE = "flushed entries survive";

    /** The worst corruption that was injected into the log's files. */
    enum Damage {
        NONE,
        /** The log can rebuild the file, and must lose nothing. */
        REDUNDANT,
        /** The log may lose records or state, but must report that. */
        ESSENTIAL
    }

    /** A leader's state at the time of a snapshot. */
    record Snapshot(History history, long committedLsn, Damage damage) {}

    /** Includes the entries of an append or truncation in progress, which a crash may or may not keep. */
    History history = new History();

    long durableLsn;
    long committedLsn;
    Damage damage = Damage.NONE;

    /** Whether the log has reported a loss, and is dropped at the next start. */
    boolean abandoned;

    private Snapshot installing;
    private Object installDirectory;

    void reset() {
        adopt(new Snapshot(new History(), 0, Damage.NONE));
        abandoned = false;
    }

    private void adopt(Snapshot snapshot) {
        history = snapshot.history();
        durableLsn = history.nextLsn();
        committedLsn = snapshot.committedLsn();
        damage = snapshot.damage();
        installing = null;
    }

    /** Records that a directory is about to replace the log. After a crash, either may be in effect. */
    void onInstalling(Snapshot snapshot, Path copy) throws IOException {
        installDirectory = identity(copy);
        installing = snapshot;
    }

    /** Adopts the snapshot if its directory has become the log, and returns whether it has. */
    boolean resolveInstall(Path log) throws IOException {
        boolean installed = isInstalledCopy(log);
        if (installed) {
            adopt(installing);
        }
        return installed;
    }

    /** Returns the corruption in a log's directory, which may hold a snapshot that no process has opened yet. */
    Damage damageOf(Path log) throws IOException {
        return isInstalledCopy(log) ? installing.damage() : damage;
    }

    void onCorrupted(Path log, Damage injected) throws IOException {
        if (isInstalledCopy(log)) {
            installing = new Snapshot(installing.history(), installing.committedLsn(), injected);
        } else {
            damage = injected;
        }
    }

    private boolean isInstalledCopy(Path log) throws IOException {
        return installing != null && Files.exists(log) && identity(log).equals(installDirectory);
    }

    private static Object identity(Path directory) throws IOException {
        return Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    }

    void onRecovered(long nextLsn) {
        if (nextLsn < durableLsn) {
            throw new Violation(DURABLE, "the log ends at LSN " + nextLsn + ", but was flushed up to " + durableLsn);
        }
        history = history.below(nextLsn);
        committedLsn = Math.min(committedLsn, nextLsn);
    }

    /** Returns whether corruption justifies a problem: the log threw an I/O error, or reported corruption and lacks data. */
    boolean excuses(Throwable problem, LogEvents events) {
        if (damage != Damage.ESSENTIAL) {
            return false;
        }
        return problem instanceof Violation violation
                ? events.explains(violation) && !violation.invariant().equals(LogOracle.AUTHENTIC)
                : problem instanceof IOException || problem instanceof UncheckedIOException;
    }
}
