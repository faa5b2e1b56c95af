package io.braid.broker.config.value;

import java.util.List;
import java.util.stream.Collectors;

/** Reports all problems of an invalid configuration. */
public final class ConfigException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient List<ConfigProblem> problems;

    public ConfigException(List<ConfigProblem> problems) {
        super(problems.stream().map(ConfigProblem::message).collect(Collectors.joining("\n")));
        this.problems = List.copyOf(problems);
    }

    /** Returns all problems in key order. */
    public List<ConfigProblem> problems() {
        return problems;
    }
}
