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
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** The page of a real mesh in Chromium. */
@Tag("faults")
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
                .addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage"));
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
    return mesh.world(WorldSpec.named(TRAIN.name()).shape("slot=" + ranks).procsPerHost(ranks));
  }

  private void load() {
    browser.get(http.loginUrl().toString());
  }

  /** Waits until an element contains a text. */
  private void see(String selector, String text) {
    String script =
        "return [...document.querySelectorAll(arguments[0])]"
            + ".some((element) => element.textContent.includes(arguments[1]))";
    Waiting.until(
        text + " in " + selector, () -> (boolean) browser.executeScript(script, selector, text));
  }

  private void press(CharSequence... keys) {
    browser.switchTo().activeElement().sendKeys(keys);
  }

  @Test
  @DisplayName("HT-14: the login URL logs in, and leaves the token in no address and no cookie")
  void logsIn() {
    browser.get(http.address().toString());
    see("#connection", "token: missing");

    load();

    see("#summary", "There are no worlds");
    assertThat(browser.getCurrentUrl()).isEqualTo(http.address() + "/");
    assertThat(browser.manage().getCookies()).isEmpty();
    browser.navigate().refresh();
    see("#summary", "There are no worlds");
  }

  @Test
  @DisplayName("HT-15: the page works under the path prefix of an application")
  void worksUnderAPrefix() {
    World world = train(2);
    try (MountedRoute app = new MountedRoute(mesh.system())) {
      browser.get(app.url("/mesh") + "#token=" + app.token());
      see("#summary", "1 world is healthy");
      assertThat(browser.getCurrentUrl()).isEqualTo(app.url("/mesh/").toString());

      mesh.kill(world, 1);
      see("h3 + .cause", "train[1]");
      browser.findElement(By.cssSelector(".cause a")).click();
      see("#rank-details dd", "EXITED");
      press(Keys.ESCAPE);
      browser.navigate().refresh();

      see("#summary", "train is UNHEALTHY");
      assertThat(browser.getCurrentUrl()).startsWith(app.url("/mesh/").toString());
    }
  }

  @Test
  @DisplayName("WP-1: a failure appears without a reload, with its cause and what to do")
  void showsAFailure() {
    World world = train(8);
    load();
    see("#summary", "1 world is healthy");
    browser.executeScript("window.isFirst = true");

    mesh.kill(world, 5);

    see("#summary", "train is");
    see("h3 + .cause", "train[5]");
    see(".command", "mesh logs train[5]");
    see(".states .lost", "×");
    assertThat(browser.executeScript("return window.isFirst")).isEqualTo(true);
  }

  @Test
  @DisplayName("WP-2: 10,000 ranks fit on a phone, and each can be shown")
  void showsManyRanksOnAPhone() {
    train(10_000);
    browser.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", 360, "height", 740, "deviceScaleFactor", 2, "mobile", true));
    load();
    see(".status", "10,000 alive");
    assertThat(browser.executeScript(WIDTH)).isEqualTo(0L);

    browser.executeScript("document.querySelector('[name=rank]').focus()");
    press("9999", Keys.ENTER);

    see("#rank-name", "train[9999]");
    see("#rank-details dd", "ALIVE");
    assertThat(browser.executeScript(WIDTH)).isEqualTo(0L);
  }

  @Test
  @DisplayName("WP-2: ranks are selected by keyboard, and a refresh keeps the focus")
  void isUsedByKeyboard() {
    World world = train(8);
    load();
    see(".states", "■");
    browser.executeScript("document.querySelector('.map').focus()");
    press(Keys.ARROW_RIGHT);
    press(Keys.ARROW_RIGHT);
    mesh.kill(world, 5);
    see(".states .lost", "×");
    assertThat(browser.executeScript(FOCUSED)).isEqualTo("train[1] alive");

    press(Keys.ENTER);
    see("#rank-name", "train[1]");
    press(Keys.ESCAPE);

    Waiting.untilAsserted(
        () -> assertThat(browser.executeScript(FOCUSED)).isEqualTo("train[1] alive"));
  }

  @Test
  @DisplayName("WP-2: the page follows the rules of WCAG that a program can check")
  void isAccessible() throws IOException {
    World world = train(8);
    mesh.kill(world, 5);
    load();
    see("h3 + .cause", "train[5]");
    try (InputStream axe = getClass().getResourceAsStream("/axe.min.js")) {
      browser.executeScript(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
    }
    for (String scheme : List.of("light", "dark")) {
      browser.executeCdpCommand(
          "Emulation.setEmulatedMedia",
          Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));

      assertThat(browser.executeScript("return axe.run().then(JSON.stringify)").toString())
          .as(scheme)
          .contains("\"violations\":[]");
    }
  }

  @Test
  @DisplayName("WP-3: a page without a connection shows how old it is, and continues by itself")
  void survivesALostConnection() {
    load();
    see("#summary", "There are no worlds");
    setOffline(true);
    see("#connection", "The server is not responding. Last updated at");
    train(2);

    setOffline(false);

    see("#summary", "1 world is healthy");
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
