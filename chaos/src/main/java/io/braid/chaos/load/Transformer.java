package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import java.time.Duration;
import java.util.Random;
import org.apache.kafka.common.KafkaException;

/**
 * A consume-transform-produce loop: reads committed records as a group member, then writes one result per record and
 * commits the offsets in the same transaction. Occasionally abandons a transaction and restarts with new clients.
 */
abstract class Transformer implements Runnable {
    static final Duration POLL = Duration.ofMillis(200);
    private static final int MEAN_POLLS_BEFORE_CRASH = 60;

    final TransactionalLoad load;
    final String name;
    final Random random;
    private final HistoryFile history;
    private volatile boolean stopping;

    Transformer(TransactionalLoad load, HistoryFile history, String name, long seed) {
        this.load = load;
        this.history = history;
        this.name = name;
        this.random = new Random(seed);
    }

    void stop() {
        stopping = true;
    }

    @Override
    public void run() {
        while (!stopping) {
            try {
                runNewClients();
            } catch (KafkaException e) {
                history.note(Op.Note.Kind.ERROR, name, Errors.text(e));
                TransactionalLoad.pause(POLL.toMillis());
            }
        }
    }

    /** Transforms records with a new consumer and producer, until the transformer crashes or stops. */
    abstract void runNewClients();

    final boolean stopping() {
        return stopping;
    }

    /** Decides whether to abandon the open transaction. */
    final boolean crashes() {
        return random.nextInt(MEAN_POLLS_BEFORE_CRASH) == 0;
    }
}
