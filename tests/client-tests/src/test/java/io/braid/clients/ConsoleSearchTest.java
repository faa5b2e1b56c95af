package io.braid.clients;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Checks that the console's search applies the visible filter, and states how far it has come. */
class ConsoleSearchTest extends ConsoleFixture {

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        server = BraidServer.start(data, "shards.per.pool", "1");
    }

    @Test
    void applyRepeatsAnUnchangedSearch() {
        write("repeated", "k", "needle", "hay");
        browser.go("topics/repeated?from=earliest&value=needle");
        browser.awaitText("Found 1 record in 2 searched");

        for (int found = 2; found <= 3; found++) { // The first click also reorders the address.
            write("repeated", "k", "needle");
            browser.click("Apply");
            browser.awaitText("Found " + found + " records in " + (found + 1) + " searched");
        }
    }

    @Test
    void choosingAStartKeepsTheTypedFilter() {
        write("typed", "k", "needle", "hay");
        browser.go("topics/typed");
        browser.type("Value contains", "needle");
        browser.select("Start from", "Offset");

        browser.select("Start from", "Earliest");

        awaitRows("0:0");
        browser.awaitValue("Value contains", "needle");
    }

    @Test
    void matchesAreALowerBoundUntilTheLastPageAddsThemUp() {
        write(
                "paged",
                "k",
                IntStream.range(0, 250)
                        .mapToObj(i -> i % 2 == 0 ? "needle" : "hay")
                        .toArray(String[]::new));
        browser.go("topics/paged?from=earliest&value=needle");
        browser.awaitText("Found at least 50 records. Later records remain to be searched.");
        browser.click("Continue searching");
        browser.awaitText("Found at least 100 records.");
        browser.click("Continue searching");
        browser.awaitText("Found 125 records on all pages. The search is complete.");

        browser.type("Value contains", "hay", Keys.ENTER);

        browser.awaitText("Found at least 50 records.");
        browser.awaitValue("Start from", "earliest");
    }

    @Test
    void searchStaysIncompleteIfAnEarlierPageSkippedARecord() {
        write(
                "skipping",
                "k",
                IntStream.range(0, 60)
                        .mapToObj(i -> i == 0 ? "not JSON" : "{\"n\": 1}")
                        .toArray(String[]::new));
        browser.go("topics/skipping?from=earliest&where=value.n%3E0");

        browser.click("Continue searching");

        browser.awaitText("Found 59 records on all pages. The search is incomplete.");
    }
}
