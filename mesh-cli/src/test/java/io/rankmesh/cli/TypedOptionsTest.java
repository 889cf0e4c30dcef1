package io.rankmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Options as people type them. */
class TypedOptionsTest {
  private static final CommandLine LINE = Main.line();

  /** Returns the converted value of a command's last argument. */
  private static String value(String command, String last) {
    String[] arguments =
        Stream.concat(Stream.of(command.split(" ")), Stream.of(last)).toArray(String[]::new);
    List<CommandLine> commands = LINE.parseArgs(arguments).asCommandLineList();
    Object value = commands.getLast().getParseResult().matchedArgs().getLast().getValue();
    return String.valueOf(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          watch --for                           | 1h30m          | Optional[PT1H30M]
          world stop w --grace                  | 0              | Optional[PT0S]
          system --log-format                   | JSON           | json
          top --sort                            | Memory         | MEMORY
          rank signal w                         | SIGUSR1        | USR1
          rank signal w                         | usr2           | USR2
          world create w --shape 1 --recovery   | Restart-All    | restart-all
          world create w --shape 1 --ready      | TCP:8080       | Listening[port=8080]
          world create w --shape 1 --ready      | tcp: 8080      | Listening[port=8080]
          watch --label                         | a=b=c          | [{a=b=c}]
          watch --label                         | a=             | [{a=}]
          watch --label                         | zone=a,rack=b  | [{rack=b, zone=a}]
          watch --label                         | zone = a, r=b  | [{r=b, zone=a}]
          watch --label                         | gpus=0\\,1     | [{gpus=0,1}]
          """)
  void anOptionMeansWhatItLooksLike(String command, String typed, String meaning) {
    assertThat(value(command, typed)).isEqualTo(meaning);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          watch --for                    | 1h30          | with a unit
          watch --label                  | =a            | key=value
          watch --label                  | zone=a,rack   | \\, for a comma
          watch --label                  | zone=a rack=b | commas between labels
          watch --label                  | zone=a;rack=b | commas between labels
          watch --label                  | zone!=a       | key=value
          watch --label                  | zone==a       | key=value
          watch --label                  | zone=a,zone=b | two values
          world create w --shape 1 --env | A = 1         | no blank
          world create w --shape 1 --dir | ~/work        | only a shell expands
          backup                         | ''            | must be a path
          rank signal w                  | SIGTERM       | one of USR1, USR2
          """)
  void anOptionThatWouldBeMisreadIsRefused(String command, String typed, String reason) {
    assertThatThrownBy(() -> value(command, typed))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(reason);
  }
}
