package io.rankmesh.cli.application;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceFileTest {
  @TempDir Path directory;
  @TempDir Path builds;

  private final List<String> messages = new ArrayList<>();
  private final List<String> classPaths = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>();

  @Test
  @DisplayName(
      "two runs of a file have separate classes of one name, so that they can share a world")
  void twoRunsShipTheSameName() throws IOException {
    Path file = write("Job.java", "class Job {}");

    Path first = classesOf(file);

    assertThat(classesOf(file)).isNotEqualTo(first).hasFileName(first.getFileName().toString());
  }

  @Test
  void compilesForTheOldestJavaOfAHost() throws IOException {
    Path classes = classesOf(write("Job.java", "class Job {}"));

    assertThat(Files.readAllBytes(classes.resolve("Job.class"))[7] - 44).isEqualTo(25);
  }

  @Test
  void compilesTheNeighboursThatItUsesAndNoOthers() throws IOException {
    write("util/Maths.java", "package util; public class Maths {}");
    write("com/app/Pair.java", "package com.app; record Pair(util.Maths first) {}");
    write("com/app/Other.java", "package com.app; class Other {}");
    write("com/app/Broken.java", "not Java");

    Path classes =
        classesOf(write("com/app/Job.java", "package com.app; class Job { Pair pair; }"));

    assertThat(filesIn(classes))
        .containsExactly("com/app/Job.class", "com/app/Pair.class", "util/Maths.class");
    assertThat(messages).isEmpty();
  }

  @Test
  void aFileNeedNotLieInTheDirectoryOfItsPackage() throws IOException {
    assertThat(filesIn(classesOf(write("Job.java", "package com.app; class Job {}"))))
        .containsExactly("com/app/Job.class");
  }

  @Test
  void compilesNeighboursThatAreOnlyNamed() throws IOException {
    write("Named.java", "class Named {}");
    write("Provider.java", "class Provider {}");
    write("Other.java", "class Other {}");
    write("META-INF/services/java.lang.Runnable", "Provider\r\n");
    Path file = write("Job.java", "void main() throws Exception { Class.forName(\"Named\"); }");

    assertThat(filesIn(classesOf(file)))
        .containsExactly("Job.class", "Named.class", "Provider.class");
  }

  @Test
  void aComputedNameMayBeThatOfAnyNeighbour() throws IOException {
    write("plugins/Fast.java", "package plugins; class Fast {}");
    write("project/src/Foreign.java", "class Foreign { Missing field; }");
    write("Broken.java", "class Broken { Missing field; }");
    Path file =
        write("Job.java", "void main(String[] a) throws Exception { Class.forName(a[0]); }");

    assertThat(filesIn(classesOf(file))).containsExactly("Job.class", "plugins/Fast.class");
    assertThat(messages).singleElement().asString().endsWith("Broken.java");
  }

  @Test
  void shipsOnlyTheResourcesThatItLooksUp() throws IOException {
    for (String name : List.of("app/a.txt", "data/1.csv", "data/2.csv", "out.txt", "secret.txt")) {
      write(name, "text");
    }
    String source =
        """
        package app;
        class Job {
          void main(String[] args) {
            Job.class.getResource("a.txt");
            Job.class.getResourceAsStream("/data/" + args[0] + ".csv");
            new java.io.File("out.txt");
          }
        }
        """;
    Path shipped = builds.resolve("resources");

    Resources.copy(Mentions.in(classesOf(write("app/Job.java", source))), directory, shipped);

    assertThat(filesIn(shipped)).containsExactly("app/a.txt", "data/1.csv", "data/2.csv");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Class.forName(args.length > 0 ? args[0] : \"Job\")",
        "java.lang.invoke.MethodHandles.lookup().findClass(args[0])",
        "java.util.ResourceBundle.getBundle(\"Texts\", java.util.Locale.GERMAN)"
      })
  void compilesANeighbourThatALookupMayFind(String lookup) throws IOException {
    write("Texts_de.java", "class Texts_de {}");
    Path file = write("Job.java", "void main(String[] args) throws Exception { " + lookup + "; }");

    assertThat(filesIn(classesOf(file))).containsExactly("Job.class", "Texts_de.class");
  }

  @Test
  void aNameWithAKnownBeginningLeavesOtherProgramsAlone() throws IOException {
    write("plugins/Fast.java", "package plugins; class Fast {}");
    write("plugins/package-info.java", "@Deprecated package plugins;");
    write("Broken.java", "class Broken { Missing field; }");
    String source =
        "void main(String[] a) throws Exception { Class.forName(\"plugins.\" + a[0]); }";

    assertThat(filesIn(classesOf(write("Job.java", source))))
        .containsExactly("Job.class", "plugins/Fast.class", "plugins/package-info.class");
    assertThat(messages).isEmpty();
  }

  @Test
  void aComputedNameShipsNoFileThatTheProgramDoesNotNameAsAResource() throws IOException {
    for (String name :
        List.of("en.json", "credentials.json", "data/1.csv", "data/.2.csv", ".env", "key.pem")) {
      write(name, "text");
    }
    String source =
        """
        void main(String[] args) throws Exception {
          String language = "en";
          getClass().getResource(language + ".json");
          getClass().getResource("/data/%s.csv".formatted(args[0]));
          IO.println(".env");
          IO.println("cred" + args.length);
          Files.readString(Path.of("key.pem"));
        }
        """;

    assertThat(resourcesOf(source)).containsExactly("data/1.csv", "en.json");
  }

  @Test
  void shipsEachLocaleOfABundleAndNothingOfOtherPrograms() throws IOException {
    for (String name : List.of("Texts.properties", "Texts_de.properties", "secret.properties")) {
      write(name, "key = value");
    }
    write("Other.java", "void main() { getClass().getResource(\"secret.properties\"); }");

    assertThat(resourcesOf("void main() { ResourceBundle.getBundle(\"Texts\", Locale.GERMAN); }"))
        .containsExactly("Texts.properties", "Texts_de.properties");
  }

  @Test
  void compiledClassesDoNotShipTheCurrentDirectoryOnTheirClassPath() throws IOException {
    Path classes = classesOf(write("Job.java", "void main() {}"));
    classPaths.add(".");
    Launch launch = launch(classes);
    Application application = Application.of(launch);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> application.codeToShip(launch, messages::add))
        .withMessageContaining("would send all files in " + Path.of("").toAbsolutePath());
  }

  @Test
  void shipsAllFilesOfTheConfiguration() throws IOException {
    write("application.conf", "include \"conf/extra\"");
    write("application.properties", "a = 1");
    write(
        "conf/extra.conf",
        "include required(\"db.conf\")\ninclude classpath(\"application.conf\")");
    write("conf/db.conf", "b = 2");
    write("conf/unused.conf", "c = 3");

    assertThat(resourcesOf("void main() {}"))
        .containsExactly(
            "application.conf", "application.properties", "conf/db.conf", "conf/extra.conf");
  }

  @ParameterizedTest
  @ValueSource(strings = {".", "..", ":", "absent.jar:"})
  void theCurrentDirectoryOnTheClassPathIsSearchedButNotShipped(String classPath)
      throws IOException {
    classPaths.add(classPath);

    Code code = compile(write("Job.java", "class Job {}"));

    assertThat(code.libraries()).isEmpty();
    assertThat(code.searched()).hasSize(2).anyMatch(Path.of("").toAbsolutePath()::startsWith);
  }

  @Test
  void aModuleKeepsItsServicesAndTheModulesThatItRequires() throws IOException {
    write(
        "module-info.java",
        "module app { requires jdk.incubator.vector; provides Runnable with app.Task; }");
    write(
        "app/Task.java",
        "package app; public class Task implements Runnable { public void run() {} }");

    Code code = compile(write("app/Job.java", "package app; class Job { io.rankmesh.Mesh mesh; }"));

    assertThat(filesIn(code.own().getFirst()))
        .containsExactly("META-INF/services/java.lang.Runnable", "app/Job.class", "app/Task.class");
    assertThat(code.source().orElseThrow().modules()).containsExactly("jdk.incubator.vector");
  }

  @Test
  void usesTheClassPathAndWarnsOfAMissingEntry() throws IOException {
    Path library =
        classesOf(write("library/org/Library.java", "package org; public class Library {}"));
    classPaths.add(directory.resolve("absent.jar") + ":" + library);

    Code code = compile(write("Job.java", "class Job { org.Library library; }"));

    assertThat(code.libraries()).containsExactly(library);
    assertThat(messages).singleElement().asString().endsWith("absent.jar does not exist");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "java.util.concurrent.StructuredTaskScope | --enable-preview",
        "jdk.incubator.vector.IntVector | --add-modules=jdk.incubator.vector",
        "jdk.internal.misc.VM | --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED"
      })
  void theOptionThatAnErrorAsksForCuresIt(String type, String option) throws IOException {
    Path file = write("Job.java", "class Job { %s field; }".formatted(type));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> compile(file))
        .withMessage(file + " can't be compiled; add --driver-option=" + option);

    jvmOptions.addAll(List.of(option.split("=", 2))); // as two words

    assertThat(filesIn(classesOf(file))).containsExactly("Job.class");
  }

  @Test
  void onlyAMissingImportGetsAdviceAboutLibraries() throws IOException {
    Path typo = write("Typo.java", "import java.util.*; void main() { system.out.println(); }");
    Path library = write("Library.java", "import org.absent.*; void main() {}");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> compile(typo))
        .withMessage(typo + " can't be compiled");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> compile(library))
        .withMessageEndingWith("--class-path");
  }

  @Test
  void ignoresAByteOrderMark() throws IOException {
    write("Pair.java", "\uFEFFclass Pair {}\r\n");

    assertThat(filesIn(classesOf(write("Job.java", "\uFEFFclass Job { Pair pair; }\r\n"))))
        .containsExactly("Job.class", "Pair.class");
  }

  @ParameterizedTest
  @ValueSource(strings = {"windows-1252", "UTF-16", "UTF-16LE"})
  void namesAFileInAnotherEncoding(String encoding) throws IOException {
    Path pair = directory.resolve("Pair.java");
    Files.writeString(pair, "class Pair { String name = \"Köln\"; }", Charset.forName(encoding));

    for (Path file : List.of(pair, write("Job.java", "class Job { Pair pair; }"))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> compile(file))
          .withMessageStartingWith(pair + ": the file's encoding is not UTF-8");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Job.java | class First { void main() {} } class Job { void main() {} } | First",
        "Job.java | class A {} class B { void main() {} } class Job { void main() {} } | Job",
        "Job.java | class Job extends Base {} class Base { void main() {} } | Job",
        "my-job.java | public class Job { void main() {} } | Job",
        "job | '#!/usr/bin/env -S java --source 25\nvoid main() {}' | job"
      })
  void picksTheClassThatJavaPicks(String name, String source, String main) throws IOException {
    Path file = write(name, source);

    assertThat(SourceFile.isOne(launch(file))).isTrue();
    try (MainClasses classes = new MainClasses(file, compile(file))) {
      assertThat(classes.choose()).isEqualTo(main);
    }
  }

  @Test
  void neverRunsTheMainMethodOfANeighbour() throws IOException {
    write("Other.java", "class Other { void main() {} }");
    Path file = write("Job.java", "class Job { Other other; }");

    try (MainClasses classes = new MainClasses(file, compile(file))) {
      assertThatIllegalArgumentException()
          .isThrownBy(classes::choose)
          .withMessage(file + ": no class has a main method");
    }
  }

  @Test
  void refusesAMainClassThatCannotBeCreated() throws IOException {
    Path file = write("Job.java", "class Job { Job(int size) {} void main() {} }");

    try (MainClasses classes = new MainClasses(file, compile(file))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> classes.check("Job"))
          .withMessageContaining("needs a constructor without parameters");
    }
  }

  @Test
  void theExampleCompiles() throws IOException {
    assertThat(filesIn(classesOf(Path.of("../examples/sum/src/Sum.java"))))
        .containsExactly("Sum.class");
  }

  private Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text, UTF_8);
  }

  private Launch launch(Path file) {
    return new Launch(file, Optional.empty(), classPaths, Optional.empty(), jvmOptions);
  }

  private Code compile(Path file) throws IOException {
    return SourceFile.compile(
        launch(file), Files.createTempDirectory(builds, "build"), messages::add);
  }

  private Path classesOf(Path file) throws IOException {
    return compile(file).own().getFirst();
  }

  private List<String> resourcesOf(String source) throws IOException {
    Path shipped = builds.resolve("resources");
    Resources.copy(Mentions.in(classesOf(write("Job.java", source))), directory, shipped);
    return filesIn(shipped);
  }

  private static List<String> filesIn(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> root.relativize(file) + "")
          .sorted()
          .toList();
    }
  }
}
