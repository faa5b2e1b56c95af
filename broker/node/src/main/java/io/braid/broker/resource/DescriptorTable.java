package io.braid.broker.resource;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Reads the file descriptors of a process. Each value is empty if the system does not report it.
 *
 * @param limit the value of {@code ulimit -n}, which can change while the process runs
 * @param open takes time in proportion to the number of open descriptors
 */
public record DescriptorTable(Supplier<OptionalLong> limit, Supplier<OptionalLong> open) {
    public static final DescriptorTable UNKNOWN = new DescriptorTable(OptionalLong::empty, OptionalLong::empty);

    public static final DescriptorTable SYSTEM = new DescriptorTable(
            () -> read(UnixOperatingSystemMXBean::getMaxFileDescriptorCount),
            () -> read(UnixOperatingSystemMXBean::getOpenFileDescriptorCount));

    private static OptionalLong read(ToLongFunction<UnixOperatingSystemMXBean> value) {
        try {
            long read = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? value.applyAsLong(unix)
                    : 0;
            return read > 0 ? OptionalLong.of(read) : OptionalLong.empty();
        } catch (InternalError e) { // Linux without /proc, or without a free descriptor to list it
            return OptionalLong.empty();
        }
    }
}
