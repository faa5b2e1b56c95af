package io.braid.broker.handler;

import io.braid.controller.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.requests.ApiError;

/**
 * The items of one request. The broker decides some itself, and submits the others in one command. Used once.
 *
 * @param <T> an item of the command
 */
public final class CommandBatch<T> {
    private final List<ApiError> results = new ArrayList<>();
    private final List<Integer> positions = new ArrayList<>();
    private final List<T> items = new ArrayList<>();

    /** Adds an item whose result is already known. */
    public void addResult(ApiError result) {
        results.add(result);
    }

    /** Adds an item for the controller to decide. */
    public void add(T item) {
        positions.add(results.size());
        results.add(ApiError.NONE);
        items.add(item);
    }

    /** Submits the command unless it would be empty, and returns the results of all items in order. */
    public CompletableFuture<List<ApiError>> submit(Function<List<T>, CompletableFuture<CommandResult>> command) {
        if (items.isEmpty()) {
            return CompletableFuture.completedFuture(results);
        }
        return command.apply(items).thenApply(result -> {
            List<CommandResult.Item> decided = CommandItems.of(result, items.size());
            for (int i = 0; i < decided.size(); i++) {
                results.set(positions.get(i), CommandItems.errorOf(decided.get(i)));
            }
            return results;
        });
    }
}
