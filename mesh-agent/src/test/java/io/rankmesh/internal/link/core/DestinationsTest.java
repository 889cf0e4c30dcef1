package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.link.core.Destinations.Destination;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class DestinationsTest {
  @Test
  @DisplayName("RT-5: a destination keeps its number")
  void keepsItsNumber() {
    Destinations destinations = new Destinations();

    Destination first = destinations.find(TestLink.target(1));

    assertThat(destinations.find(TestLink.target(1))).isSameAs(first);
    assertThat(destinations.of(first.number)).isSameAs(first);
  }

  @Test
  @DisplayName("RT-5: a new destination replaces only one without messages in transit")
  void replacesIdleDestinationsOnly() {
    Destinations destinations = new Destinations();
    Destination busy = destinations.find(TestLink.target(0));
    busy.open++;
    Destination idle = destinations.find(TestLink.target(1));
    for (int i = 2; i <= Destinations.TABLE; i++) {
      destinations.find(TestLink.target(i)).open++;
    }

    assertThat(destinations.of(busy.number)).isSameAs(busy);
    assertThat(destinations.of(idle.number)).isNull();
    assertThat(destinations.of(Destinations.TABLE + 1)).isNotNull();
    assertThat(destinations.find(TestLink.target(99_999))).isNull();
    assertThat(destinations.find(TestLink.target(0))).isSameAs(busy);

    busy.open--;

    assertThat(destinations.find(TestLink.target(99_999)).number % Destinations.TABLE).isZero();
    assertThat(destinations.of(busy.number)).isNull();
  }

  @Test
  @DisplayName("RT-5: the table does not grow for idle destinations, and a number is not reused")
  void staysSmallForIdleDestinations() {
    Destinations destinations = new Destinations();

    int[] numbers =
        IntStream.range(0, 3 * Destinations.REUSED_FROM)
            .map(i -> destinations.find(TestLink.target(i)).number)
            .toArray();

    assertThat(numbers).doesNotHaveDuplicates();
    assertThat(IntStream.of(numbers).map(Destinations::place).max())
        .hasValue(Destinations.REUSED_FROM - 1);
  }
}
