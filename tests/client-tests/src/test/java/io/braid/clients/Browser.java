package io.braid.clients;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/**
 * A headless Chromium that displays the console of a node. The page can change at any time, so every method that reads
 * or clicks is a single script, which is repeated until it succeeds. No method returns an element.
 */
final class Browser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Set<String> CONTROL_ROLES =
            Set.of("link", "button", "textbox", "searchbox", "combobox", "checkbox", "spinbutton");

    /**
     * Runs in every document before the console. The URL changes before {@code hashchange} renders its page, so {@code
     * renderedHash} lets scripts ignore the previous page. An element is reachable if nothing covers it, such as a dialog.
     */
    private static final String HELPERS = """
            window.renderedHash = location.hash;
            addEventListener('hashchange', () => { window.renderedHash = location.hash; });
            window.textOf = (element) => element.innerText.replace(/\\s+/g, ' ').trim();
            window.findReachable = (css, test) => [...document.querySelectorAll(css)].filter(test).find((element) => {
              element.scrollIntoView({ block: 'center', inline: 'nearest' });
              const box = element.getClientRects()[0];
              return box && !element.disabled && element.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
            });
            window.findField = (label) => findReachable('input, select, textarea', (field) => field.labels[0]?.textContent.startsWith(label));
            """;

    private final ChromeDriver driver;
    private String console = "";

    private Browser(ChromeDriver driver) {
        this.driver = driver;
        driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", HELPERS));
    }

    /** Returns whether chromium and chromedriver are on the PATH. */
    static boolean isInstalled() {
        return command("chromium").isPresent() && command("chromedriver").isPresent();
    }

    private static Optional<Path> command(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    static Browser open() {
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions()
                .setBinary(command("chromium").orElseThrow().toString())
                .addArguments(
                        "--headless=new",
                        "--no-sandbox", // required to run as root, as CI does
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--no-first-run");
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(command("chromedriver").orElseThrow().toFile())
                .withSilent(true)
                .build();
        return new Browser(new ChromeDriver(service, options));
    }

    /** @param address the host and port of the console that {@link #go} opens */
    void connect(String address) {
        console = "http://" + address + "/";
    }

    void setTimeZone(String zone) {
        driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
    }

    /** Sets the viewport width in pixels. A phone is 360 pixels wide. */
    void resize(int width) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", width < 500));
    }

    /**
     * Opens a page that retains nothing of the previous one.
     *
     * @param address the route after {@code #/}, such as "topics"
     */
    void go(String address) {
        driver.get(console + "#/nowhere");
        awaitText("Page not found");
        driver.get(console + "#/" + address);
        await("a page", "return !document.querySelector('main').innerText.includes('Page not found')");
    }

    /** Sends credentials with every further request. */
    void authenticate(String user, String password) {
        String credentials =
                Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        driver.executeCdpCommand("Network.enable", Map.of());
        driver.executeCdpCommand(
                "Network.setExtraHTTPHeaders", Map.of("headers", Map.of("Authorization", "Basic " + credentials)));
    }

    /** Saves the page in both themes if the system property {@code braid.console.screenshots} names a directory. */
    void screenshot(String name) throws IOException {
        String directory = System.getProperty("braid.console.screenshots");
        if (directory == null) {
            return;
        }
        for (String theme : List.of("dark", "light")) {
            run("document.documentElement.dataset.theme = '" + theme + "'");
            Files.write(
                    Path.of(directory, name.replaceAll("\\W+", "-") + "-" + theme + ".png"),
                    driver.getScreenshotAs(OutputType.BYTES));
        }
    }

    /** Loads any URL. */
    void load(String url) {
        driver.get(url);
    }

    void back() {
        driver.navigate().back();
    }

    /** @param address the route after {@code #/} */
    void awaitAddress(String address) {
        await("the address " + address, "return location.hash === '#/' + arguments[0]", address);
    }

    /** Clicks the first link or button with the given text. */
    void click(String name) {
        await("the control " + name, """
                const control = findReachable('a, button', (element) => textOf(element) === arguments[0]);
                control?.focus();
                control?.click();
                return Boolean(control);
                """, name);
    }

    /**
     * Sends both clicks of a double click to the position of a control.
     *
     * @param between runs between the clicks
     */
    void doubleClick(String name, Runnable between) {
        await("the control " + name, """
                window.clicked = findReachable('a, button', (element) => textOf(element) === arguments[0])?.getBoundingClientRect();
                return Boolean(window.clicked);
                """, name);
        List<?> point = (List<?>) run("return [clicked.x + clicked.width / 2, clicked.y + clicked.height / 2]");
        clickAt(point.get(0), point.get(1), 1);
        between.run();
        clickAt(point.get(0), point.get(1), 2);
    }

    /** Clicks the backdrop of an open dialog. */
    void clickOutsideDialog() {
        await("a dialog", "return Boolean(document.querySelector('dialog[open]'))");
        clickAt(2, 400, 1);
    }

    private void clickAt(Object x, Object y, int count) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            driver.executeCdpCommand(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", count));
        }
    }

    /** Waits until the first form field whose label starts with the given text has a value. */
    void awaitValue(String label, String value) {
        await("\"" + value + "\" in " + label, "return findField(arguments[0])?.value === arguments[1]", label, value);
    }

    /** Types into the first form field whose label starts with the given text, replacing its content. */
    void type(String label, CharSequence... keys) {
        await(
                "the field " + label,
                "const field = findField(arguments[0]); field?.focus(); field?.select(); return Boolean(field);",
                label);
        driver.switchTo().activeElement().sendKeys(keys);
    }

    /** Chooses a file in the form field whose label starts with the given text. */
    void upload(String label, Path file) {
        await(
                "the field " + label,
                "const field = findField(arguments[0]); field?.focus(); return Boolean(field);",
                label);
        driver.switchTo().activeElement().sendKeys(file.toString());
    }

    /** Selects the option that starts with the given text. */
    void select(String label, String option) {
        await("the option " + option + " of " + label, """
                const field = findField(arguments[0]);
                const option = [...(field?.options ?? [])].find(({ text }) => text.startsWith(arguments[1]));
                if (option) {
                  option.selected = true;
                  field.dispatchEvent(new Event('change', { bubbles: true }));
                }
                return Boolean(option);
                """, label, option);
    }

    void check(String label) {
        await(
                "the checkbox " + label,
                "const field = findField(arguments[0]); field?.click(); return Boolean(field);",
                label);
    }

    void press(CharSequence... keys) {
        await("a page", "return true");
        new Actions(driver).sendKeys(keys).perform();
    }

    void closeDialog() {
        await("a dialog", "return Boolean(document.querySelector('dialog[open]'))");
        press(Keys.ESCAPE);
        awaitTexts("dialog");
    }

    /** Waits until the page contains the text. Any white space in the page counts as one space. */
    void awaitText(String text) {
        await("the text \"" + text + "\"", "return textOf(document.body).includes(arguments[0])", text);
    }

    /** Waits until the elements that match a selector have exactly these texts. */
    void awaitTexts(String css, String... texts) {
        await(
                List.of(texts) + " in " + css,
                "return JSON.stringify([...document.querySelectorAll(arguments[0])].map(textOf)) === JSON.stringify(arguments[1])",
                css,
                List.of(texts));
    }

    /** Waits until the page has a width in pixels, and needs no horizontal scrolling. */
    void awaitFitting(int width) {
        await(
                "a page that fits a width of " + width,
                "return innerWidth === arguments[0] && document.documentElement.scrollWidth <= innerWidth"
                        + " && [...document.querySelectorAll('dialog')].every((one) => one.scrollWidth <= one.clientWidth)",
                width);
    }

    /** Runs a script in the page and returns its result, awaiting it if it is a promise. */
    Object run(String script) {
        return driver.executeAsyncScript("const done = arguments[0]; (async () => {" + script
                + "})().then(done, (error) => done(String(error)));");
    }

    /** Returns the roles of the controls for which a screen reader would announce no name. */
    List<String> unnamedControls() {
        List<?> nodes = (List<?>) driver.executeCdpCommand("Accessibility.getFullAXTree", Map.of())
                .get("nodes");
        return nodes.stream()
                .filter(node -> CONTROL_ROLES.contains(property(node, "role"))
                        && property(node, "name").isBlank())
                .map(node -> property(node, "role"))
                .toList();
    }

    private static String property(Object node, String name) {
        return ((Map<?, ?>) node).get(name) instanceof Map<?, ?> property
                        && property.get("value") instanceof String text
                ? text
                : "";
    }

    /**
     * Returns the browser's warnings and errors since the last call, such as script failures and content security policy
     * violations. Omits failed requests, which the console retries or reports itself.
     */
    List<String> warnings() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource"))
                .toList();
    }

    /** Repeats a script until it returns true. */
    void await(String description, String script, Object... arguments) {
        String onRenderedPage =
                "if (window.renderedHash !== location.hash || !document.querySelector('main')) return false;" + script;
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL_INTERVAL)
                    .atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(WebDriverException.class) // the document is being replaced
                    .until(() -> Boolean.TRUE.equals(driver.executeScript(onRenderedPage, arguments)));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "expected " + description + " at " + driver.getCurrentUrl() + ", which shows:\n"
                            + driver.executeScript("return document.body.innerText"),
                    e);
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
