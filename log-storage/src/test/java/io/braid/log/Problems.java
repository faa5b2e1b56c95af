package io.braid.log;

import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Collects the problems that an inspection finds in all logs under a directory. */
final class Problems {
    private Problems() {}

    static List<LogProblem> in(Path directory) throws IOException {
        List<LogProblem> problems = new ArrayList<>();
        for (Path shard : LogInspection.shardDirectories(directory)) {
            LogInspection.inspect(shard, new LogVisitor() {
                @Override
                public void onProblem(LogProblem problem) {
                    problems.add(problem);
                }
            });
        }
        return problems;
    }
}
