package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;

/** The page of a real mesh in Chromium. */
@Tag("ecosystem")
class PageTest extends HttpTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final String WIDTH =
      "return document.documentElement.scrollWidth - document.documentElement.clientWidth";

  private static final String FOCUSED = "return document.activeElement.title";
  private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");

  private ChromeDriver browser;

  PageTest(TestMesh mesh) {
    super(mesh);
  }

  @BeforeEach
  void open() {
    SELENIUM.setLevel(Level.SEVERE); // warns about every version of Chromium that it does not know
    browser =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(
                    Prerequisites.program("chromedriver", "chromium-driver").toFile())
                .build(),
            new ChromeOptions()
                .setBinary(Prerequisites.program("chromium", "chromium").toFile())
                // Chromium has no sandbox for root, and containers have little shared memory.
                .addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage")
                .addArguments("--window-size=1400,1400"));
    browser.manage().timeouts().scriptTimeout(Waiting.LIMIT);
  }

  @AfterEach
  void close() {
    if (browser != null) {
      browser.quit();
    }
    Waiting.get(mesh.mesh().stop(TRAIN));
  }

  /** Creates the world {@code train} in this JVM. */
  private World train(int ranks) {
    return mesh.world(
        WorldSpec.named(TRAIN.name()).withShape("slot=" + ranks).withProcsPerHost(ranks));
  }

  /** Creates the world {@code train} of four Python programs. */
  private void programs(String script) {
    String python = Prerequisites.program("python3", "python3").toString();
    mesh.world(
        WorldSpec.named(TRAIN.name())
            .withShape("slot=4")
            .withProcsPerHost(4)
            .withProgram(python, "-c", script));
  }

  private void load() {
    browser.get(http.loginUrl().toString());
  }

  /** Waits until an element contains a text. */
  private void see(String selector, String text) {
    String script =
        "return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent).join()";
    Waiting.untilAsserted(() ->
        assertThat((String) browser.executeScript(script, selector)).as(selector).contains(text));
  }

  /** Clicks an element wherever it is, as the layout shifts while the page loads. */
  private void click(String selector) {
    browser.executeScript("document.querySelector(arguments[0]).click()", selector);
  }

  private void press(CharSequence... keys) {
    browser.switchTo().activeElement().sendKeys(keys);
  }

  @Test
  @DisplayName("the login URL logs in, and leaves the token in no address and no cookie")
  void logsIn() {
    browser.get(http.address().toString());
    see("#connection", "token is missing");

    load();

    see("#summary", "No world is running");
    assertThat(browser.getCurrentUrl()).isEqualTo(http.address() + "/");
    assertThat(browser.manage().getCookies()).isEmpty();
    browser.navigate().refresh();
    see("#summary", "No world is running");
  }

  @Test
  @DisplayName("the page works under the path prefix of an application")
  void worksUnderAPrefix() {
    World world = train(2);
    try (MountedRoute app = new MountedRoute(mesh.system())) {
      browser.get(app.url("/mesh") + "#token=" + app.token());
      see("#summary", "world is healthy");
      assertThat(browser.getCurrentUrl()).isEqualTo(app.url("/mesh/").toString());

      mesh.kill(world, 1);
      see("#world-train h3 + .cause", "train[1]");
      browser.findElement(By.cssSelector("#world-train .cause a")).click();
      see("#rank-details dd", "EXITED");
      press(Keys.ESCAPE);
      browser.navigate().refresh();

      see("#summary", "train is UNHEALTHY");
      assertThat(browser.getCurrentUrl()).startsWith(app.url("/mesh/").toString());
    }
  }

  @Test
  @DisplayName("the page and its events work behind nginx with default settings")
  void worksBehindAProxy(@TempDir Path directory) throws Exception {
    try (Nginx proxy =
        new Nginx(directory, "location /mesh/ { proxy_pass %s/; }".formatted(http.address()))) {
      browser.get(proxy.url("/mesh/#token=" + http.token()));
      see("#summary", "No world is running");

      URI events = URI.create(proxy.url("/mesh/api/v1/events"));
      var response = client.send(request("/").uri(events).build(), BodyHandlers.ofLines());
      try (Stream<String> lines = response.body()) {
        assertThat(Waiting.get(CompletableFuture.supplyAsync(lines::findFirst)))
            .hasValueSatisfying(line -> assertThat(line).startsWith("data:"));
      }
    }
  }

  @Test
  @DisplayName("the page shows why a proxy or the server has refused a request")
  void showsARefusal(@TempDir Path directory) throws Exception {
    String locations =
        """
        location /renamed/ { proxy_pass %1$s/; }
        location /renamed/api/ { proxy_pass %1$s/api/; proxy_set_header Host mesh.example; }
        location /closed/ { proxy_pass %1$s/; }
        location /closed/page.js { return 403; }
        """;
    try (Nginx proxy = new Nginx(directory, locations.formatted(http.address()))) {
      browser.get(proxy.url("/renamed/#token=" + http.token()));
      see("#connection", "mesh.http.hosts");
      assertThat(browser.findElement(By.id("summary")).getText()).isEmpty();

      browser.get(proxy.url("/closed/"));
      Waiting.until(
          "the hint", () -> browser.findElement(By.cssSelector("#summary a")).isDisplayed());
      click("#summary a");
      see("body", "403");
    }
  }

  @Test
  @DisplayName("a failure appears without a reload, with its cause and what to do")
  void showsAFailure() {
    World world = train(8);
    load();
    see("#summary", "world is healthy");
    browser.executeScript("window.isFirst = true");

    mesh.kill(world, 5);

    see("#summary", "train is");
    see("#world-train h3 + .cause", "train[5]");
    see("#world-train .command", "'train[5]'");
    see("#world-train .states .lost", "×");
    assertThat(browser.executeScript("return window.isFirst")).isEqualTo(true);
  }

  @Test
  @DisplayName("10,000 ranks fit on a phone, and each can be shown")
  void showsManyRanksOnAPhone() {
    train(10_000);
    browser.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", 360, "height", 740, "deviceScaleFactor", 2, "mobile", true));
    load();
    see("#world-train .status", "10,000 alive");
    see("#world-train figcaption", "Memory");
    see("#world-train .host", "the most unusual of 50 ranks");
    assertThat(browser.findElements(By.cssSelector("#world-train .states a"))).hasSize(200);
    assertThat(browser.executeScript(WIDTH)).isEqualTo(0L);

    browser.executeScript("document.querySelector('#world-train [name=rank]').focus()");
    press("9999", Keys.ENTER);

    see("#rank-name", "train[9999]");
    see("#rank-details dd", "ALIVE");
    assertThat(browser.executeScript(WIDTH)).isEqualTo(0L);
  }

  @Test
  @DisplayName("ranks are selected by keyboard, and a refresh keeps the focus")
  void isUsedByKeyboard() {
    World world = train(8);
    load();
    see("#world-train .states", "■");
    browser.executeScript("document.querySelector('#world-train .map').focus()");
    press(Keys.ARROW_RIGHT);
    press(Keys.ARROW_RIGHT);
    mesh.kill(world, 5);
    see("#world-train .states .lost", "×");
    assertThat(browser.executeScript(FOCUSED)).isEqualTo("train[1] alive");

    press(Keys.ENTER);
    see("#rank-name", "train[1]");
    press(Keys.ESCAPE);

    Waiting.untilAsserted(
        () -> assertThat(browser.executeScript(FOCUSED)).isEqualTo("train[1] alive"));
  }

  @Test
  @DisplayName("the page follows the rules of WCAG that a program can check")
  void isAccessible() throws IOException {
    World world = train(8);
    mesh.kill(world, 5);
    load();
    see("#world-train h3 + .cause", "train[5]");
    see("#world-train figcaption", "Memory");

    assertIsAccessible();
  }

  private void assertIsAccessible() throws IOException {
    try (InputStream axe = getClass().getResourceAsStream("/axe.min.js")) {
      browser.executeScript(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
    }
    for (String scheme : List.of("light", "dark")) {
      browser.executeCdpCommand(
          "Emulation.setEmulatedMedia",
          Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));

      assertThat(
              browser.executeScript(
                  "return axe.run().then((all) => JSON.stringify(all.violations))"))
          .as(scheme)
          .isEqualTo("[]");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("a leaking rank is named in the headline, the charts and the map")
  void explainsALeak() throws IOException {
    programs(
        """
        import os, time
        kept = []
        while True:
            if os.environ["RANK"] == "2" and len(kept) < 1000:
                kept.append(b"x" * 500_000)
            time.sleep(0.2)
        """);
    load();

    see("#summary", "train[2] may be leaking memory");
    see("#world-train .outliers", "train[2] grew by");
    see("#world-train figure:nth-of-type(2) figcaption", "Memory resident" + "rank 2: ");
    see("#world-train [data-figure=memory] .range", "(rank 2)");
    see("#world-train [aria-pressed=true]", "Memory");
    see("#world-train .states .outlier.shade-4", "MiB");
    see("#world-train .events", "started");
    see("#world-train .restart-warning", "loses its state");
    assertIsAccessible();

    click("#world-train .outliers a");

    see("#rank-details dd", "median of all ranks");
    see("#rank-details [data-figure=memory] figcaption", "rank 2: ");
    click("#rank-details [data-stacks]");
    see("#rank-details [role=status]", "1 rank (2)");
  }

  @Test
  @DisplayName("a refresh keeps the zoom of the charts and the colouring of the map")
  void keepsWhatTheUserHasChosen() {
    World world = train(8);
    load();
    see("#world-train figcaption", "Memory");
    see("#world-train .choices", "Memory");
    click("#world-train .choices [data-key=memory]");
    new Actions(browser)
        .dragAndDropBy(browser.findElement(By.cssSelector("#world-train .u-over")), 100, 0)
        .perform();
    see("#world-train .reset:not([hidden])", "Reset zoom");

    mesh.kill(world, 5);

    see("#world-train .events", "rank 5");
    see("#world-train .reset:not([hidden])", "Reset zoom");
    see("#world-train [aria-pressed=true]", "Memory");
    click("#world-train .reset");
    see("#world-train .reset[hidden]", "Reset zoom");
  }

  @Test
  @DisplayName("a failed world is explained after its removal, even if its name is in use")
  void explainsAFinishedWorld() {
    programs(
        """
        import os, sys
        print("shard " + os.environ["RANK"])
        if os.environ["RANK"] == "1":
            sys.exit("bad record 4711")
        """);
    Waiting.untilAsserted(() ->
        assertThat(json(get("/api/v1/worlds/train")).get("status").asText()).isEqualTo("FAILED"));
    Waiting.get(mesh.mesh().stop(TRAIN));
    load();

    String failed = "#current [id^=finished-] ";
    see("#summary", "train[1] exited with code 1");
    see(failed + ".failure pre", "bad record 4711");
    see(failed + ".exits", "Rank 1" + "exited with code 1");
    see(failed + ".events", "rank 1 exited with code 1");
    assertThat(browser.findElements(By.cssSelector(failed + ":is(.actions, [data-stacks])")))
        .isEmpty();

    click(failed + ".states a[title^='train[3]']");

    see("#rank-details .log", "shard 3");
    press(Keys.ESCAPE);
    train(2);
    see("#world-train .status", "2 alive");
    browser.navigate().refresh();
    see(failed + ".events", "rank 1 exited with code 1");
  }

  @Test
  @DisplayName("a page without a connection shows how old it is, and continues by itself")
  void survivesALostConnection() {
    load();
    see("#summary", "No world is running");
    setOffline(true);
    see("#connection", "The server is not responding. Last updated at");
    train(2);

    setOffline(false);

    see("#summary", "world is healthy");
    String notice = "return document.querySelector('#connection').textContent";
    Waiting.untilAsserted(() -> assertThat(browser.executeScript(notice)).isEqualTo(""));
  }

  private void setOffline(boolean isOffline) {
    browser.executeCdpCommand("Network.enable", Map.of());
    browser.executeCdpCommand(
        "Network.emulateNetworkConditions",
        Map.of(
            "offline", isOffline, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
  }
}
