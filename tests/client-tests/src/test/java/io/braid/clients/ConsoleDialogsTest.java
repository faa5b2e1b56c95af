package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Checks that the console's forms send a change once, keep the user's input, and name what they affect. */
class ConsoleDialogsTest extends ConsoleFixture {

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        server = BraidServer.start(data, "shards.per.pool", "1");
    }

    @AfterEach
    void discardScripts() {
        browser.load("about:blank");
    }

    /** Lets the next requests to a path reach the node, but loses their responses. */
    private void loseResponses(String path, int count) {
        browser.run("""
                const send = fetch;
                let left = %s;
                window.fetch = async (url, options) => {
                  const response = await send(url, options);
                  if (url === 'v1/%s' && options.method === 'POST' && left-- > 0) throw new TypeError('Failed to fetch');
                  return response;
                };
                """.formatted(count, path));
    }

    @Test
    void doubleClickProducesOnce() {
        write("clicked", "k", "first");
        browser.go("topics/clicked");
        browser.doubleClick("Produce record", () -> browser.awaitText("Produce to clicked"));
        browser.type("Value", "once");
        browser.click("Produce");
        browser.awaitText("offset 1"); // The dialog now has its final size.

        browser.type("Value", "double");
        browser.doubleClick("Produce", () -> {
            browser.awaitText("offset 2");
            browser.awaitTexts("[type=submit].primary:enabled", "Produce");
        });
        browser.type("Value", "last");
        browser.click("Produce");

        browser.awaitTexts("td.value", "last", "double", "once", "first");
    }

    @Test
    void lostResponseToAWriteIsNoFailure() {
        write("lost", "k", "first");
        browser.go("topics/lost?write=1");
        loseResponses("topics/lost/records", 1);

        browser.click("Produce");

        browser.awaitTexts(
                "dialog .notice",
                "No response arrived, so the change may have taken effect. Check that before you repeat it.");
        browser.awaitTexts(".error-message");
    }

    @Test
    void erasureShowsItsOnlyReceiptAfterLostResponses() throws Exception {
        write("people", "ann", "secret");
        browser.go("erasures?create=1&topic=people");
        loseResponses("erasures", 4);
        browser.type("Keys", "ann");
        browser.click("Preview");
        browser.click("Erase permanently");
        browser.awaitText("the erasure may have started");

        browser.click("Preview");
        browser.click("Erase permanently");

        browser.awaitText("Erased records 1");
        assertThat(send("GET", "erasures", "")).containsOnlyOnce("\"people\"");
    }

    @Test
    void clickOutsideClosesOnlyAnUneditedDialog() {
        browser.go("topics?create=1");
        browser.clickOutsideDialog();
        browser.awaitTexts("dialog");

        browser.click("Create topic");
        browser.type("Name", "edited");
        browser.clickOutsideDialog();
        browser.click("Create");

        browser.awaitAddress("topics/edited");
    }

    @Test
    void createRuleLeavesAnExistingRuleUnchanged() throws Exception {
        send("PATCH", "rules/kept.*", "{'settings': {'retention.ms': 172800000}}");
        browser.go("rules");
        browser.click("Create rule");
        browser.type("Topic name prefix", "kept.");
        browser.type("Settings", "retention.ms=30d");

        browser.click("Save");

        browser.awaitText("The rule kept.* already exists");
        assertThat(send("GET", "rules?contains=kept", "")).contains("172800000");
    }

    @Test
    void confirmationsOfRulesAndErasuresNameTheirTopicsAndSettings() throws Exception {
        send("PATCH", "rules/shop.*", "{'settings': {'retention.ms': 2592000000, 'max.message.bytes': 1048576}}");
        write("shop.orders", "k", "v");
        write("shop.refunds", "k", "v");
        String topics = "Topics: shop.orders, shop.refunds";
        browser.go("rules?contains=shop");
        browser.click("Edit");
        browser.type("Settings", "retention.ms=1");
        browser.click("Save");
        browser.awaitText("max.message.bytes: from 1 MiB to inherited retention.ms: from 30 days to 1 ms " + topics);
        checkLayout("rule confirmation");

        browser.go("rules?contains=shop");
        browser.click("Delete");
        browser.awaitText("retention.ms: from 30 days to inherited " + topics);

        browser.go("erasures?create=1");
        browser.select("Scope", "All topics");
        browser.type("Prefix", "shop.", Keys.ENTER);
        browser.awaitText(topics);
    }

    @Test
    void otherConfirmationsNameWhatTheyAffect() throws Exception {
        write("invoices", "k", "a", "b");
        createGroup("billing", "invoices");
        browser.go("groups/billing?remove=1");
        browser.awaitText("Topics: invoices");

        browser.go("topics/invoices/settings?add=1");
        browser.type("Settings", "retention.ms=1");
        browser.click("Save");
        browser.awaitText("retention.ms: from 7 days to 1 ms");

        browser.go("topics/invoices?trim=1");
        browser.select("Delete the records before", "Offset");
        browser.type("Partition", "0");
        browser.type("Offset", "1", Keys.ENTER);
        browser.awaitText("Position: offset 1, in partition 0");

        browser.go("groups/billing?reset=1");
        browser.select("Reset to", "Latest");
        browser.click("Reset");
        browser.awaitText("Position: latest, in all partitions");

        openTransaction("checkout", "carts");
        browser.go("transactions/checkout");
        browser.click("Abort");
        browser.awaitText("Topics: carts");

        send("PATCH", "quotas", "{'entity': {'user': 'ann'}, 'limits': {'producer_byte_rate': 1024}}");
        browser.go("access/quotas");
        browser.click("Delete");
        browser.awaitText("if there are any. Produce rate 1 KiB/s");
    }
}
