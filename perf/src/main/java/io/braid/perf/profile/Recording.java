package io.braid.perf.profile;

import io.braid.perf.measure.Jcmd;
import java.io.IOException;
import java.io.InputStream;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.consumer.RecordedClass;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingFile;

/** Starts and stops a flight recording in another JVM, and reads the file. Stateless; blocks. */
final class Recording {
    private static final String NAME = "braid-perf-profile";
    private static final String SETTINGS = "profile.jfc";

    /** The class name prefix of locks. A thread that is parked on any other class counts as idle. */
    private static final String LOCK_CLASS = "java.util.concurrent.locks.Reentrant";

    private Recording() {}

    /** Starts recording. Writes a settings file to the directory, which the target JVM must be able to read. */
    static void begin(Jcmd jcmd, Path directory) throws IOException, InterruptedException {
        Path settings = directory.resolve(SETTINGS);
        try (InputStream in = Recording.class.getResourceAsStream(SETTINGS)) {
            Files.write(settings, in.readAllBytes());
        }
        String output = jcmd.run("JFR.start", "name=" + NAME, "settings=" + settings, "disk=true");
        if (!output.contains("Started recording")) {
            throw new IOException("cannot start a flight recording: " + output);
        }
    }

    /** Stops recording and writes the recording to a file. */
    static void end(Jcmd jcmd, Path file) throws IOException, InterruptedException {
        String output = jcmd.run("JFR.stop", "name=" + NAME, "filename=" + file);
        if (!Files.exists(file)) {
            throw new IOException("the flight recording was not written: " + output);
        }
    }

    /** Aggregates a recording file. */
    static Profile read(Path file) throws IOException {
        Profile profile = new Profile();
        try (RecordingFile events = new RecordingFile(file)) {
            while (events.hasMoreEvents()) {
                add(profile, events.readEvent());
            }
        }
        return profile;
    }

    private static void add(Profile profile, RecordedEvent event) {
        switch (event.getEventType().getName()) {
            case "jdk.ExecutionSample" -> profile.running(thread(event, "sampledThread"), stack(event));
            case "jdk.NativeMethodSample" -> profile.inNative(stack(event));
            case "jdk.ObjectAllocationSample" ->
                profile.allocated(name(event.getClass("objectClass")), event.getLong("weight"), stack(event));
            case "jdk.JavaMonitorEnter" ->
                profile.waitedForLock(
                        name(event.getClass("monitorClass")),
                        event.getDuration().toNanos(),
                        stack(event));
            case "jdk.ThreadPark" -> parked(profile, event);
            case "jdk.GarbageCollection" ->
                profile.collected(
                        event.getString("name"),
                        event.getDuration("sumOfPauses").toNanos());
            case "jdk.GCHeapSummary" -> {
                if (event.getString("when").startsWith("After")) {
                    profile.heapAfterGc(event.getLong("heapUsed"));
                }
            }
            case "jdk.ThreadCPULoad" ->
                profile.threadCpu(thread(event, "eventThread"), event.getFloat("user") + event.getFloat("system"));
            case "jdk.CPULoad" -> profile.processCpu(event.getFloat("jvmUser") + event.getFloat("jvmSystem"));
            default -> {}
        }
    }

    private static void parked(Profile profile, RecordedEvent event) {
        RecordedClass blocker = event.getClass("parkedClass");
        if (blocker != null && blocker.getName().startsWith(LOCK_CLASS)) {
            profile.waitedForLock(name(blocker), event.getDuration().toNanos(), stack(event));
        }
    }

    private static String thread(RecordedEvent event, String field) {
        RecordedThread thread = event.getThread(field);
        if (thread == null) {
            return "?";
        }
        return thread.getJavaName() == null ? thread.getOSName() : thread.getJavaName();
    }

    /** Returns the type name in source form: {@code byte[]} rather than {@code [B}. */
    private static String name(RecordedClass type) {
        if (type == null) {
            return "?";
        }
        String name = type.getName();
        int dimensions = name.lastIndexOf('[') + 1;
        if (name.endsWith(";")) {
            return name.substring(dimensions + 1, name.length() - 1) + "[]".repeat(dimensions);
        }
        return dimensions == 0 ? name : ClassDesc.ofDescriptor(name).displayName();
    }

    private static Stack stack(RecordedEvent event) {
        List<RecordedFrame> frames = event.getStackTrace() == null
                ? List.of()
                : event.getStackTrace().getFrames();
        return new Stack(frames.stream()
                .map(RecordedFrame::getMethod)
                .map(method -> method.getType().getName() + "." + method.getName())
                .toList());
    }
}
