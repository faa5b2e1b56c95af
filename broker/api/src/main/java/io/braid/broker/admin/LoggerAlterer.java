package io.braid.broker.admin;

import static io.braid.broker.topic.Rejections.error;

import io.braid.broker.admin.ConfigAlterer.Alteration;
import io.braid.broker.admin.ConfigAlterer.Edit;
import io.braid.broker.config.LoggerLevels;
import io.braid.controller.ConfigChange.Kind;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Validates and applies changes to this broker's log levels (IncrementalAlterConfigs for BROKER_LOGGER). Log levels are
 * not stored in the metadata. Thread-safe.
 */
record LoggerAlterer(LoggerLevels loggers) {
    /** Returns the first validation error, or empty if the changes are valid. */
    Optional<ApiError> validate(Alteration alteration) {
        if (alteration.replaceAll()) {
            return error(Errors.INVALID_REQUEST, "AlterConfigs cannot change log levels; use IncrementalAlterConfigs.");
        }
        return alteration.edits().stream()
                .flatMap(edit -> validate(edit).stream())
                .findFirst();
    }

    void change(List<Edit> edits) {
        for (Edit edit : edits) {
            if (Kind.of(edit.kind()) == Kind.SET) {
                loggers.set(edit.key(), edit.value());
            } else {
                loggers.reset(edit.key());
            }
        }
    }

    private Optional<ApiError> validate(Edit edit) {
        Kind kind = Kind.of(edit.kind());
        return switch (kind) {
            case SET ->
                loggers.check(edit.key(), edit.value())
                        .map(problem -> new ApiError(Errors.INVALID_CONFIG, problem.message()));
            case DELETE ->
                edit.key().equals(LoggerLevels.ROOT)
                        ? error(Errors.INVALID_REQUEST, "Removing the log level of the root logger is not allowed")
                        : loggers.checkName(edit.key())
                                .map(problem -> new ApiError(Errors.INVALID_CONFIG, problem.message()));
            case APPEND, SUBTRACT ->
                error(Errors.INVALID_REQUEST, kind + " operation is not allowed for the BROKER_LOGGER resource");
        };
    }
}
