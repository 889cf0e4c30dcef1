package io.rankmesh.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import io.rankmesh.internal.SynchronousKits;
import io.rankmesh.internal.cache.WorldDiff;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OpenAsksTest {
  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final ManualTime time = ManualTime.get(kit.system());
  private final OpenAsks asks = OpenAsks.get(kit.system());
  private final List<OpenAsks.Ask> lasted = new ArrayList<>();
  private Runnable duringSweep = () -> {};

  private OpenAsks.Ask open() {
    OpenAsks.Ask ask =
        new OpenAsks.Ask() {
          @Override
          public void onChange(WorldWatch world, WorldDiff change) {}

          @Override
          public void onLasting() {
            lasted.add(this);
            Runnable action = duringSweep;
            duringSweep = () -> {};
            action.run();
          }

          @Override
          public void abort(Throwable error) {}
        };
    asks.add(ask);
    return ask;
  }

  private List<OpenAsks.Ask> known() {
    List<OpenAsks.Ask> all = new ArrayList<>();
    asks.forEach(all::add);
    return all;
  }

  @Test
  void onlyAnAskThatIsStillOpenHasLasted() {
    OpenAsks.Ask slow = open();
    asks.remove(open());

    time.timePasses(OpenAsks.MOMENT);

    assertThat(lasted).containsExactly(slow);
    asks.remove(slow);
    assertThat(known()).isEmpty();
  }

  @Test
  void sweepsThatOverlapLoseNoAsk() {
    List<OpenAsks.Ask> all = new ArrayList<>(List.of(open(), open(), open()));
    duringSweep =
        () -> {
          all.add(open());
          time.timePasses(OpenAsks.MOMENT);
        };

    time.timePasses(OpenAsks.MOMENT);

    assertThat(lasted).containsExactlyInAnyOrderElementsOf(all);
    assertThat(known()).containsExactlyInAnyOrderElementsOf(all);
  }
}
