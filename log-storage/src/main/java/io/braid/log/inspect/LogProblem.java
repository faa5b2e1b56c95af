package io.braid.log.inspect;

import java.nio.file.Path;

/**
 * A problem in the files of a log.
 *
 * @param file the affected file
 * @param position the byte position in the file, or 0 if the entire file is affected
 * @param what a one-line description
 */
public record LogProblem(Path file, long position, String what) {
    @Override
    public String toString() {
        return file + (position == 0 ? "" : " at " + position) + ": " + what;
    }
}
