package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Headless Chromium. Both programs come from the PATH, so Selenium downloads nothing and sends no statistics. */
public final class Browser implements AutoCloseable {
    public static final Duration DEADLINE = Duration.ofSeconds(240);

    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    private final ChromeDriver driver;

    /** Starts the browser. Without one, skips the test, or fails it if {@code zab.browser.required} is true. */
    public Browser() {
        // On GitHub's runners, only Chrome has a usable sandbox (actions/runner-images#12096).
        Optional<Path> chromium = onPath("google-chrome", "chromium", "chromium-browser");
        Optional<Path> chromedriver = onPath("chromedriver");
        boolean found = chromium.isPresent() && chromedriver.isPresent();
        String missing =
                "chromium and chromedriver must be on the PATH; on Debian, install chromium and chromium-driver";
        assertThat(found || !Boolean.getBoolean("zab.browser.required"))
                .as(missing)
                .isTrue();
        assumeTrue(found, missing);

        ChromeOptions options = new ChromeOptions()
                .setBinary(chromium.orElseThrow().toFile())
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-dev-shm-usage",
                        "--no-proxy-server",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if (System.getProperty("user.name").equals("root")) {
            // Chromium refuses to run as root with its sandbox.
            options.addArguments("--no-sandbox");
        }
        // The tests' certificates are self-signed, and only the loopback address resolves.
        options.setAcceptInsecureCerts(true);
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(chromedriver.orElseThrow().toFile())
                .withTimeout(DEADLINE)
                .build();
        driver = new ChromeDriver(service, options);
        resize(1280, 1000);
    }

    private static Optional<Path> onPath(String... names) {
        String[] folders = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
        return Stream.of(names)
                .flatMap(name -> Arrays.stream(folders).map(folder -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    public void open(URI url) {
        driver.get(url.toString());
    }

    public void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    public Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** Returns the rendered text of each element that matches a CSS selector, with white space collapsed. */
    public List<String> texts(String selector) {
        List<?> texts =
                (List<?>) run("return [...document.querySelectorAll(arguments[0])].map(e => e.innerText)", selector);
        return texts.stream()
                .map(text -> text.toString().replaceAll("\\s+", " ").strip())
                .toList();
    }

    /** Waits until the texts of the matching elements meet a condition, and returns them. */
    public List<String> await(String selector, Predicate<List<String>> condition) {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            List<String> texts = texts(selector);
            if (condition.test(texts)) {
                return texts;
            }
            assertThat(deadline - System.nanoTime())
                    .as(() -> selector + " shows " + texts + " on this page: " + texts("body") + problems())
                    .isPositive();
            driver.executeAsyncScript("setTimeout(arguments[0], 100)");
        }
    }

    /** Waits until a matching element contains all the given parts, and returns its text. */
    public String awaitText(String selector, String... parts) {
        Predicate<String> hasAll = text -> Stream.of(parts).allMatch(text::contains);
        return await(selector, texts -> texts.stream().anyMatch(hasAll)).stream()
                .filter(hasAll)
                .findFirst()
                .orElseThrow();
    }

    /** Waits for a matching element, and clicks it with the pointer. The pointer comes from afar, so it is no double click. */
    public void click(String selector) {
        driver.executeCdpCommand("Input.dispatchMouseEvent", Map.of("type", "mouseMoved", "x", 0, "y", 0));
        await(selector, texts -> !texts.isEmpty() && tryClick(selector));
    }

    private boolean tryClick(String selector) {
        try {
            driver.findElement(By.cssSelector(selector)).click();
            return true;
        } catch (NoSuchElementException | StaleElementReferenceException | ElementNotInteractableException _) {
            // The page has changed since the element was seen, and nothing was clicked.
            return false;
        }
    }

    /** Keeps the pointer's button down on an element until the action has ended. */
    public void clickSlowly(String selector, Runnable meanwhile) {
        new Actions(driver)
                .clickAndHold(driver.findElement(By.cssSelector(selector)))
                .perform();
        meanwhile.run();
        new Actions(driver).release().perform();
    }

    /**
     * Clicks twice at an element's place. The events claim to be {@code apart}, however long {@code between} takes.
     *
     * @param counted whether the system marks the second click as part of a double click
     */
    public void doubleClick(String selector, Duration apart, boolean counted, Runnable between) {
        List<?> centre = pointIn(selector, 0);
        driver.executeCdpCommand("Input.dispatchMouseEvent", Map.of("type", "mouseMoved", "x", 0, "y", 0));
        long first = System.currentTimeMillis();
        clickAt(centre, first, 1);
        between.run();
        clickAt(centre, first + apart.toMillis(), counted ? 2 : 1);
    }

    /** Like {@link #doubleClick}, with two points that lie left and right of the element's centre. */
    public void pressTwice(String selector, int pixelsApart, Duration apart, boolean finger, Runnable between) {
        List<?> left = pointIn(selector, -pixelsApart / 2);
        List<?> right = pointIn(selector, pixelsApart / 2);
        BiConsumer<List<?>, Long> press = finger ? this::tapAt : (point, millis) -> clickAt(point, millis, 1);
        long first = System.currentTimeMillis();
        press.accept(left, first);
        between.run();
        press.accept(right, first + apart.toMillis());
    }

    private List<?> pointIn(String selector, int rightOfCentre) {
        await(selector, texts -> !texts.isEmpty());
        return (List<?>) run("""
                const box = document.querySelector(arguments[0]).getBoundingClientRect();
                return [box.x + box.width / 2 + arguments[1], box.y + box.height / 2]""", selector, rightOfCentre);
    }

    private void tapAt(List<?> point, long millis) {
        var finger = List.of(Map.of("x", point.get(0), "y", point.get(1)));
        driver.executeCdpCommand(
                "Input.dispatchTouchEvent",
                Map.of("type", "touchStart", "touchPoints", finger, "timestamp", millis / 1e3));
        driver.executeCdpCommand(
                "Input.dispatchTouchEvent",
                Map.of("type", "touchEnd", "touchPoints", List.of(), "timestamp", millis / 1e3));
    }

    private void clickAt(List<?> point, long millis, int count) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            driver.executeCdpCommand(
                    "Input.dispatchMouseEvent",
                    Map.of(
                            "type",
                            type,
                            "x",
                            point.get(0),
                            "y",
                            point.get(1),
                            "button",
                            "left",
                            "clickCount",
                            count,
                            "timestamp",
                            millis / 1e3));
        }
    }

    /** Presses Enter, and keeps it down until it has repeated after {@code between}. */
    public void holdEnter(Runnable between) {
        sendEnter("keyDown", false);
        between.run();
        sendEnter("keyDown", true);
        sendEnter("keyUp", false);
    }

    private void sendEnter(String type, boolean repeated) {
        driver.executeCdpCommand(
                "Input.dispatchKeyEvent",
                Map.of(
                        "type",
                        type,
                        "key",
                        "Enter",
                        "windowsVirtualKeyCode",
                        13,
                        "text",
                        "\r",
                        "autoRepeat",
                        repeated));
    }

    /** Enters a token in the page's form. */
    public void signIn(String token) {
        click("#token");
        press(token + "\n");
    }

    public void press(CharSequence key) {
        new Actions(driver).sendKeys(key).perform();
    }

    /** Presses a key while a modifier, such as Control, is down. */
    public void press(Keys modifier, CharSequence key) {
        new Actions(driver).keyDown(modifier).sendKeys(key).keyUp(modifier).perform();
    }

    /** Returns the name that a screen reader gives the focused element. */
    public String focused() {
        return driver.switchTo().activeElement().getAccessibleName();
    }

    /** Returns the warnings and errors since the last call, including exceptions and violations of the policy. */
    public List<String> problems() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Saves the window as {@code target/screenshots/NAME.png}. */
    public void screenshot(String name) throws IOException {
        Files.createDirectories(SCREENSHOTS);
        Files.write(SCREENSHOTS.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }

    /** Saves screenshots, and checks that nothing needs sideways scrolling on a phone or a small laptop. */
    public void checkLayout(String name) throws IOException {
        screenshot(name);
        int height = ((Number) run("return innerHeight")).intValue();
        for (int width : List.of(390, 880)) {
            resize(width, 844);
            screenshot(name + "-" + width);
            assertThat((List<?>) run("""
                    const edge = document.documentElement.clientWidth;
                    return [...document.querySelectorAll('#tabs a, :is(#console, dialog) :is(td, button, a, input, textarea, pre), .panel')]
                        .filter(each => each.getBoundingClientRect().right > edge).map(each => each.innerText)"""))
                    .as("hidden in %s at %d px", name, width)
                    .isEmpty();
        }
        resize(1100, height);
    }

    @Override
    public void close() {
        driver.quit();
    }
}
