package io.braid.perf.devices;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.load.FixedSchedule;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLEngine;

/**
 * Connections that take turns sending one record, without waiting for earlier responses. The owning thread sends, and
 * a second thread receives. Any error ends the run.
 */
final class Devices implements AutoCloseable {
    private static final int CONCURRENT_CONNECTS = 8;
    private static final long TIMEOUT_SECONDS = 60;

    /** The leader of a partition, and the request that devices send to it. */
    record Target(InetSocketAddress leader, ByteBuffer request) {}

    private static final class Device {
        private final DeviceSocket socket;
        private final Target target;
        private long awaitedRecord; // the position in the schedule of the oldest unacknowledged record

        Device(DeviceSocket socket, Target target) {
            this.socket = socket;
            this.target = target;
        }
    }

    private final List<Target> targets;
    private final Optional<SslContext> tls;
    private final List<Device> devices = new ArrayList<>();
    private final Selector selector = Selector.open();
    private final ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_CONNECTS);

    Devices(List<Target> targets, Optional<SslContext> tls) throws IOException {
        this.targets = List.copyOf(targets);
        this.tls = tls;
    }

    /** Opens connections until there are {@code count}. */
    void growTo(int count) throws IOException, InterruptedException {
        ByteBuffer greeting = DeviceRequests.apiVersions();
        List<Future<?>> connects = new ArrayList<>();
        while (devices.size() < count) {
            Target target = targets.get(devices.size() % targets.size());
            SSLEngine engine = tls.map(context -> context.newEngine(
                            ByteBufAllocator.DEFAULT,
                            target.leader().getHostString(),
                            target.leader().getPort()))
                    .orElse(null);
            Device device = new Device(new DeviceSocket(engine), target);
            devices.add(device);
            connects.add(threads.submit(() -> connect(device, greeting.duplicate())));
        }
        for (Future<?> connect : connects) {
            await(connect);
        }
    }

    private Void connect(Device device, ByteBuffer greeting) throws IOException {
        device.socket.connect(device.target.leader());
        device.socket.send(greeting);
        while (device.socket.receive(response -> {}) == 0) {
            // The response is incomplete.
        }
        device.socket.register(selector, device);
        return null;
    }

    /** Sends evenly spaced records, and returns the times from the schedule to their acknowledgments. */
    LatencyRecorder send(long records, int perSecond) throws IOException, InterruptedException {
        for (int i = 0; i < devices.size(); i++) {
            devices.get(i).awaitedRecord = i;
        }
        LatencyRecorder latencies = new LatencyRecorder();
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), perSecond);
        Future<?> receiver = threads.submit(() -> receive(records, schedule, latencies));
        for (long number = 0; number < records && !receiver.isDone(); number++) {
            Device device = devices.get((int) (number % devices.size()));
            schedule.await(number);
            device.socket.send(device.target.request().rewind());
        }
        await(receiver);
        return latencies;
    }

    private Void receive(long records, FixedSchedule schedule, LatencyRecorder latencies) throws IOException {
        List<SelectionKey> ready = new ArrayList<>();
        for (long received = 0; received < records; ready.clear()) {
            selector.select(ready::add);
            for (SelectionKey key : ready) {
                Device device = (Device) key.attachment();
                received += device.socket.receive(response -> {
                    latencies.record(System.nanoTime() - schedule.dueNs(device.awaitedRecord));
                    device.awaitedRecord += devices.size();
                    DeviceRequests.requireSuccess(response);
                });
            }
        }
        return null;
    }

    private static void await(Future<?> task) throws IOException, InterruptedException {
        try {
            task.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("the broker did not respond within " + TIMEOUT_SECONDS + " s", e);
        }
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        selector.close();
        for (Device device : devices) {
            device.socket.close();
        }
    }
}
