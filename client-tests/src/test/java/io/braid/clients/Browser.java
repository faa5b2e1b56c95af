package io.braid.clients;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** Chromium without a screen, at the console of a node. */
final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final ChromeDriver driver;
    private final String console;

    private Browser(ChromeDriver driver, String console) {
        this.driver = driver;
        this.console = console;
    }

    /** Whether this machine has a browser, and the program that drives it. */
    static boolean isInstalled() {
        return command("chromium").isPresent() && command("chromedriver").isPresent();
    }

    private static Optional<Path> command(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** @param address of the console, host and port */
    static Browser open(String address) {
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions()
                .setBinary(command("chromium").orElseThrow().toString())
                .addArguments(
                        "--headless=new",
                        "--no-sandbox", // it does not run as root otherwise, as which CI does
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--no-first-run");
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(command("chromedriver").orElseThrow().toFile())
                .withSilent(true)
                .build();
        return new Browser(new ChromeDriver(service, options), "http://" + address + "/");
    }

    /** A window of that width; a telephone has 360. */
    void resize(int width) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", width < 500));
    }

    /** @param address what is behind the #, "topics" for example */
    void go(String address) {
        driver.get(console + "#/" + address);
    }

    /** Loads any URL. */
    void load(String url) {
        driver.get(url);
    }

    void back() {
        driver.navigate().back();
    }

    String address() {
        return driver.getCurrentUrl().substring(console.length());
    }

    /** The first element that fits and is shown, as soon as there is one. */
    WebElement find(String css) {
        return await(css, () -> driver.findElements(By.cssSelector(css)).stream()
                .filter(WebElement::isDisplayed)
                .findFirst());
    }

    /** What can be pressed under a name. */
    WebElement control(String name) {
        return await("control " + name, () -> driver.findElements(By.cssSelector("a, button, summary")).stream()
                .filter(one -> one.isDisplayed() && one.getText().equals(name))
                .findFirst());
    }

    /** What is typed into under a label. */
    WebElement field(String label) {
        return await("field " + label, () -> driver.findElements(By.cssSelector("input, select, textarea")).stream()
                .filter(one -> one.isDisplayed() && one.getAccessibleName().startsWith(label))
                .findFirst());
    }

    void press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    void replace(WebElement field, String text) {
        field.sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
    }

    /** Waits until the page shows a text. */
    void awaitText(String text) {
        await("text \"" + text + "\"", () -> text().contains(text) ? Optional.of(text) : Optional.empty());
    }

    String text() {
        return driver.findElement(By.tagName("body")).getText();
    }

    List<WebElement> all(String css) {
        return driver.findElements(By.cssSelector(css));
    }

    /** What a script in the page returns; it may be a promise. */
    Object run(String script) {
        return driver.executeAsyncScript("const done = arguments[0]; (async () => {" + script
                + "})().then(done, (error) => done(String(error)));");
    }

    /** What the browser complained about since the last call: scripts that fail, and what the policy of the page forbids. */
    List<String> complaints() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    <T> T await(String what, Supplier<Optional<T>> look) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < end) {
            Optional<T> found = look(look);
            if (found.isPresent()) {
                return found.get();
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        throw new AssertionError("no " + what + " at " + address() + ", which shows:\n" + text());
    }

    private static <T> Optional<T> look(Supplier<Optional<T>> look) {
        try {
            return look.get();
        } catch (StaleElementReferenceException e) { // drawn anew meanwhile
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
