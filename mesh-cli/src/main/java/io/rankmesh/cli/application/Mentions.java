package io.rankmesh.cli.application;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names by which a program may look up classes and resources when it runs.
 *
 * @param classes the binary names of the classes that it refers to
 * @param strings its strings, apart from those that it passes straight to the JDK's methods for
 *     files
 * @param classLookups the names that it gives to {@code Class.forName} and the like
 * @param resourceLookups the names that it gives to {@code getResource} and the like
 */
record Mentions(
    Set<String> classes,
    Set<String> strings,
    List<String> classLookups,
    List<Mentions.Resource> resourceLookups) {
  /** Stands for a computed part of a name, as in the JDK's recipes for joining strings. */
  static final String COMPUTED = "\1";

  private static final Pattern BUNDLE = Pattern.compile("\\w[\\w./-]*");
  private static final Pattern FILE_API = Pattern.compile("java/nio/file/.*|java/io/File.*");

  /**
   * @param directory the package against which a relative name is resolved, as a path
   */
  record Resource(String directory, String name) {}

  /** Reads all classes in a directory. */
  static Mentions in(Path directory) throws IOException {
    Mentions all =
        new Mentions(new TreeSet<>(), new TreeSet<>(), new ArrayList<>(), new ArrayList<>());
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        all.add(ClassFile.of().parse(file));
      }
    }
    if (all.classes.contains(ResourceBundle.class.getName())) {
      all.strings.stream().filter(BUNDLE.asMatchPredicate()).forEach(all::addBundle);
    }
    return all;
  }

  /** A bundle has a class or a file for each locale. */
  private void addBundle(String name) {
    classLookups.add(name + "_" + COMPUTED);
    for (String locale : List.of("", "_" + COMPUTED)) {
      resourceLookups.add(new Resource("", name.replace('.', '/') + locale + ".properties"));
    }
  }

  private void add(ClassModel type) {
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof ClassEntry other) {
        classes.add(other.asInternalName().replace('/', '.'));
      }
    }
    String directory = type.thisClass().asSymbol().packageName().replace('.', '/');
    type.methods().forEach(method -> method.code().ifPresent(code -> add(code, directory)));
  }

  private void add(CodeModel code, String directory) {
    String last = COMPUTED;
    List<String> sinceCall = new ArrayList<>();
    for (CodeElement element : code) {
      if (element instanceof InvokeInstruction call) {
        addLookup(call, last, directory);
        if (!FILE_API.matcher(call.owner().asInternalName()).matches()) {
          strings.addAll(sinceCall);
        }
        sinceCall.clear();
      }
      if (element instanceof Instruction instruction) {
        last = textOf(instruction);
        sinceCall.add(last);
      } else if (element instanceof LabelTarget) {
        last = COMPUTED; // another branch may have left another name
      }
    }
    strings.addAll(sinceCall);
  }

  /**
   * Turns a name into a pattern, with the regular expression {@code computed} for each unknown
   * part.
   */
  static Pattern pattern(String name, String computed) {
    return Pattern.compile(
        Stream.of(name.split(COMPUTED, -1)).map(Pattern::quote).collect(joining(computed)));
  }

  private void addLookup(InvokeInstruction call, String name, String directory) {
    switch (call.name().stringValue()) {
      case "loadClass", "findClass" -> classLookups.add(name);
      case "forName" -> {
        if (call.owner().name().equalsString("java/lang/Class")) {
          classLookups.add(name);
        }
      }
      case "getResource",
          "getResourceAsStream",
          "getResources",
          "resources",
          "getSystemResource",
          "getSystemResourceAsStream",
          "getSystemResources" ->
          resourceLookups.add(new Resource(directory, name));
      default -> {}
    }
  }

  /**
   * Returns the string that an instruction pushes, with {@link #COMPUTED} for each unknown part.
   */
  private static String textOf(Instruction instruction) {
    return switch (instruction) {
      case ConstantInstruction constant when constant.constantValue() instanceof String text ->
          text;
      case InvokeDynamicInstruction join when join.name().equalsString("makeConcatWithConstants") ->
          join.bootstrapArgs().getFirst().toString();
      default -> COMPUTED;
    };
  }
}
