package io.braid.simulation.run;

import com.github.luben.zstd.Zstd;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import net.jpountz.lz4.LZ4Factory;
import org.xerial.snappy.Snappy;

/** The main class of a simulation JVM. It reads plans from its parent, and responds with trace lines and outcomes. */
public final class Worker {
    private Worker() {}

    public static void main(String[] unused) throws Exception {
        ObjectOutputStream out = new ObjectOutputStream(System.out);
        out.flush();
        System.setOut(System.err);
        // Each codec draws a random name for its native library, which must not consume a run's random numbers.
        Snappy.getNativeLibraryVersion();
        Zstd.defaultCompressionLevel();
        LZ4Factory.fastestInstance();
        ProcessHandle.current().parent().ifPresent(parent -> {
            var unusedExit = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
        try (ObjectInputStream in = new ObjectInputStream(System.in)) {
            while (in.readObject() instanceof Plan plan) {
                boolean ended = run(plan, in.readBoolean(), out);
                send(out, ended && hasHeapForAnotherRun());
            }
        } catch (EOFException e) {
            // The parent has exited.
        } catch (Exception | Error e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    /** Sends the outcome of a plan, and returns whether all threads of the run have ended. */
    private static boolean run(Plan plan, boolean traced, ObjectOutputStream out) throws Exception {
        Simulation simulation = new Simulation(plan, traced ? line -> send(out, line) : null);
        send(out, simulation.run());
        return simulation.hasEnded();
    }

    /** Returns whether the objects and buffers that killed processes leaked fill at most a quarter of their memory. */
    private static boolean hasHeapForAnotherRun() {
        // The agent makes Runtime.maxMemory return the heap of a simulated process.
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long limit = memory.getHeapMemoryUsage().getMax() / 4;
        if (memory.getHeapMemoryUsage().getUsed() > limit) {
            System.gc();
        }
        return memory.getHeapMemoryUsage().getUsed() <= limit
                && PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory() <= limit;
    }

    private static void send(ObjectOutputStream out, Object message) {
        try {
            out.writeObject(message);
            out.reset();
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
