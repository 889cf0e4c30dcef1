package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.TestTypes;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActorTypesTest {
  private static final ClassLoader LOADER = ActorTypesTest.class.getClassLoader();

  @Test
  @DisplayName("providers on the class path are loaded")
  void findsTheProvidersOnTheClassPath() {
    ActorTypes types = ActorTypes.load(LOADER);

    assertThat(types.names()).containsExactly("counter", "echo");
    assertThat(types.find("echo")).containsSame(TestTypes.ECHO);
    assertThat(types.find("counter")).containsSame(TestTypes.COUNTER);
  }

  @Test
  @DisplayName("types can be registered in code, alone or in addition to providers")
  void registersTypesInCode() {
    ActorType<?, ?> mine = type("mine", Long.class);

    assertThat(ActorTypes.of(List.of(mine)).names()).containsExactly("mine");
    assertThat(ActorTypes.load(LOADER).with(List.of(mine)).names())
        .containsExactly("counter", "echo", "mine");
  }

  @Test
  @DisplayName("a provider that can't be loaded is refused, and the error names it")
  void refusesAProviderThatCannotBeLoaded(@TempDir Path directory) throws IOException {
    Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(services.resolve(ActorTypeProvider.class.getName()), "com.example.Missing");
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {directory.toUri().toURL()}, LOADER)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ActorTypes.load(loader))
          .withMessage(
              "the actor types on the class path can't be loaded: "
                  + ActorTypeProvider.class.getName()
                  + ": Provider com.example.Missing not found");
    }
  }

  @Test
  void addingTypesDoesNotChangeTheOthers() {
    ActorTypes before = ActorTypes.of(List.of());
    ActorTypes after = before.with(List.of(TestTypes.ECHO));

    assertThat(before.names()).isEmpty();
    assertThat(before.find("echo")).isEmpty();
    assertThat(after.find("echo")).containsSame(TestTypes.ECHO);
  }

  @Test
  void oneTypeRegisteredTwiceIsNoConflict() {
    assertThat(ActorTypes.of(List.of(TestTypes.ECHO, TestTypes.ECHO)).names())
        .containsExactly("echo");
    assertThat(ActorTypes.load(LOADER).with(List.of(TestTypes.ECHO)).find("echo"))
        .containsSame(TestTypes.ECHO);
  }

  @Test
  @DisplayName("two types with one name registered in code are refused, and the error names both")
  void refusesTwoRegisteredTypesWithOneName() {
    List<ActorType<?, ?>> two = List.of(type("twin", Long.class), type("twin", Integer.class));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> ActorTypes.of(two))
        .withMessage(
            "two actor types are named twin: one for java.lang.Long, registered by the program"
                + " itself, and one for java.lang.Integer, registered by the program itself;"
                + " rename one of them");
  }

  @Test
  @DisplayName(
      "a registered type with the name of a provided type is refused, and the error "
          + "names both")
  void refusesTheNameOfAProvidedType() {
    ActorTypes found = ActorTypes.load(LOADER);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> found.with(List.of(type("echo", Long.class))))
        .withMessageContainingAll(
            "named echo",
            "java.lang.String, registered by " + TestTypes.class.getName(),
            "java.lang.Long, registered by the program itself");
  }

  @Test
  @DisplayName(
      "two provided types with one name are refused, even if they accept the same "
          + "message class")
  void refusesTwoProvidedTypesWithOneName(@TempDir Path directory) throws IOException {
    Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(
        services.resolve(ActorTypeProvider.class.getName()), TestTypes.Rival.class.getName());
    URL[] alsoHere = {directory.toUri().toURL()};

    try (URLClassLoader loader = new URLClassLoader(alsoHere, LOADER)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> ActorTypes.load(loader))
          .withMessageContainingAll(
              "named echo", TestTypes.class.getName(), TestTypes.Rival.class.getName());
    }
  }

  private static final class Unregistered {
    static final ActorType<Long, String> TYPE = type("unregistered", Long.class);
    static final ActorType<Long, String> OWN =
        ActorType.of("echo", Long.class, String.class, (context, params) -> Behaviors.empty());
  }

  @Test
  @DisplayName("a type in a static field of its class needs no registration")
  void findsTypesByTheirClass() {
    ActorTypes types = ActorTypes.load(LOADER);

    assertThat(Unregistered.OWN.qualifiedName()).isEqualTo(Unregistered.class.getName() + "#echo");
    assertThat(types.resolve(Unregistered.OWN.qualifiedName())).isSameAs(Unregistered.OWN);
    assertThat(types.resolve(TestTypes.ECHO.qualifiedName())).isSameAs(TestTypes.ECHO);
    assertThat(types.resolve("echo")).isSameAs(TestTypes.ECHO);
  }

  @Test
  @DisplayName("a registered type is found although its class has no such field")
  void findsRegisteredTypesWithoutTheirClass() {
    assertThat(ActorTypes.load(LOADER).resolve("com.example.Missing#echo"))
        .isSameAs(TestTypes.ECHO);
  }

  @Test
  @DisplayName("the error for an unknown type states why its class does not provide it")
  void explainsWhyAClassDoesNotProvideItsType() {
    ActorTypes types = ActorTypes.load(LOADER);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> types.resolve("com.example.Missing#greeter"))
        .withMessageContainingAll(
            "no actor type is named greeter; the registered types are [counter, echo]",
            "ClassNotFoundException: com.example.Missing",
            "start the host with `mesh host --classpath PATH`");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> types.resolve(Unregistered.TYPE.qualifiedName()))
        .withMessageContaining("no static field of " + ActorTypesTest.class.getName());
  }

  private static <M> ActorType<M, String> type(String name, Class<M> messages) {
    return ActorType.of(name, messages, String.class, (context, params) -> Behaviors.empty());
  }
}
