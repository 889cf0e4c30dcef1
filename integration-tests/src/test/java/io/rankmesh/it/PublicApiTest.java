package io.rankmesh.it;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the API with its listing in {@code api.txt}, so that each change of it shows in a diff.
 * The API is what an application can name, apart from what has {@link InternalApi}.
 */
class PublicApiTest {
  private static final Path FILE = Path.of("../api.txt");

  private static final Pattern PACKAGE = Pattern.compile("\\b([a-z]\\w*\\.)+");

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .withImportOption(location ->
              Stream.of("internal", "cli", "examples", "benchmarks")
                  .noneMatch(name -> location.contains("/io/rankmesh/" + name + "/")))
          .importPackages("io.rankmesh");

  @Test
  void theFileListsTheApi() throws IOException {
    String listing = String.join("\n", lines()) + "\n";
    if ("renew".equals(System.getProperty("api"))) {
      Files.writeString(FILE, listing);
    }

    assertThat(FILE)
        .as(
            """
            The API has changed. If that is intended, run this command and commit its changes:

            mvn test -pl integration-tests -am -Dtest=PublicApiTest -Dsurefire.failIfNoSpecifiedTests=false -Dapi=renew
            """)
        .hasContent(listing);
  }

  @Test
  void showsNoInternalType() {
    assertThat(types().flatMap(type -> mentions(type, used -> !isApi(used)))).isEmpty();
  }

  @Test
  void showsTheProtocolInFixturesOnly() {
    var fixturesAndProtocol =
        resideInAnyPackage("..protocol..", "..agent", "..system", "..testkit");

    assertThat(
            types()
                .filter(fixturesAndProtocol.negate())
                .flatMap(type -> mentions(type, resideInAnyPackage("..protocol.."))))
        .isEmpty();
  }

  /** Describes where the supertypes and members of a type mention such types of the mesh. */
  private static Stream<String> mentions(JavaClass type, Predicate<JavaClass> unwanted) {
    return Stream.concat(
            type.getAllClassesSelfIsAssignableTo().stream(),
            members(type).flatMap(member -> member.getAllInvolvedRawTypes().stream()))
        .filter(used -> used.getName().startsWith("io.rankmesh.") && unwanted.test(used))
        .map(used -> type.getName() + " mentions " + used.getName());
  }

  private static List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "# The API of Rankmesh, as PublicApiTest generates it. Types with ~ have @ApiMayChange.");
    for (String name : types().map(JavaClass::getPackageName).distinct().sorted().toList()) {
      lines.add("\npackage " + name);
      for (JavaClass type : types().filter(in -> in.getPackageName().equals(name)).toList()) {
        lines.add((type.isTopLevelClass() ? "\n" : "") + heading(type));
        members(type)
            .filter(member -> !isImplied(member))
            .map(member -> "    " + signature(member))
            .sorted()
            .forEach(lines::add);
      }
    }
    return lines;
  }

  private static Stream<JavaClass> types() {
    return MAIN.stream()
        .filter(PublicApiTest::isApi)
        .sorted(Comparator.comparing(JavaClass::getName));
  }

  private static boolean isApi(JavaClass type) {
    return MAIN.contain(type.getName())
        && type.getModifiers().contains(JavaModifier.PUBLIC)
        && !type.isAnnotatedWith(InternalApi.class)
        && type.getEnclosingClass().map(PublicApiTest::isApi).orElse(true);
  }

  private static Stream<JavaMember> members(JavaClass type) {
    return type.getMembers().stream()
        .filter(member ->
            member.getModifiers().contains(JavaModifier.PUBLIC)
                || member.getModifiers().contains(JavaModifier.PROTECTED))
        .filter(member -> !member.getModifiers().contains(JavaModifier.SYNTHETIC))
        .filter(member -> !member.isAnnotatedWith(InternalApi.class));
  }

  /** Returns true for what each object or enum has, and for what a record's heading shows. */
  private static boolean isImplied(JavaMember member) {
    JavaClass owner = member.getOwner();
    if (!(member instanceof JavaCodeUnit code)) {
      return false;
    }
    if (code.isConstructor()) {
      return owner.isRecord()
          && code.getParameters().size() == owner.reflect().getRecordComponents().length;
    }
    return switch (code.getName()) {
      case "equals", "hashCode", "toString" -> true;
      case "values", "valueOf" -> owner.isEnum() || isAccessor(code);
      default -> isAccessor(code);
    };
  }

  private static boolean isAccessor(JavaCodeUnit method) {
    return method.getOwner().isRecord()
        && method.getParameters().isEmpty()
        && Stream.of(method.getOwner().reflect().getRecordComponents())
            .anyMatch(component -> component.getName().equals(method.getName()));
  }

  private static String heading(JavaClass javaClass) {
    Class<?> type = javaClass.reflect();
    String components =
        type.isRecord()
            ? Stream.of(type.getRecordComponents())
                .filter(it -> !javaClass.getMethod(it.getName()).isAnnotatedWith(InternalApi.class))
                .map(component -> name(component.getGenericType()) + " " + component.getName())
                .collect(joining(", ", "(", ")"))
            : "";
    String supertypes =
        Stream.concat(
                Stream.ofNullable(type.getGenericSuperclass()),
                Stream.of(type.getGenericInterfaces()))
            .map(PublicApiTest::name)
            .filter(name -> !name.matches("Object|Record|Enum<.*|Annotation"))
            .collect(joining(", "));
    return (mayChange(javaClass) ? "~ " : "")
        + kind(type)
        + " "
        + name(type)
        + variables(type.getTypeParameters())
        + components
        + (supertypes.isEmpty() ? "" : " : " + supertypes);
  }

  private static boolean mayChange(JavaClass type) {
    return type.isAnnotatedWith(ApiMayChange.class)
        || type.getPackage().isAnnotatedWith(ApiMayChange.class)
        || type.getEnclosingClass().map(PublicApiTest::mayChange).orElse(false);
  }

  private static String kind(Class<?> type) {
    if (type.isRecord()) {
      return "record";
    }
    if (type.isEnum()) {
      return "enum";
    }
    if (type.isAnnotation()) {
      return "@interface";
    }
    String sealed = type.isSealed() ? "sealed " : "";
    if (type.isInterface()) {
      return sealed + "interface";
    }
    String limit = Modifier.toString(type.getModifiers() & (Modifier.ABSTRACT | Modifier.FINAL));
    return sealed + (limit + " class").strip();
  }

  /** Puts the name first, so that the members of a type are sorted by it. */
  private static String signature(JavaMember member) {
    String modifier =
        Stream.of(JavaModifier.STATIC, JavaModifier.PROTECTED, JavaModifier.ABSTRACT)
            .filter(member.getModifiers()::contains)
            .map(each -> ", " + each.name().toLowerCase(Locale.ROOT))
            .collect(joining());
    if (member instanceof JavaField field) {
      return field.reflect().isEnumConstant()
          ? field.getName()
          : field.getName() + ": " + name(field.reflect().getGenericType()) + modifier;
    }
    Executable code = (Executable) member.reflect();
    String parameters =
        Stream.of(code.getGenericParameterTypes()).map(PublicApiTest::name).collect(joining(", "));
    String call =
        variables(code.getTypeParameters())
            + "("
            + (code.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters)
            + ")";
    String thrown =
        Stream.of(code.getGenericExceptionTypes())
            .map(type -> ", throws " + name(type))
            .collect(joining());
    return code instanceof Method method
        ? method.getName() + call + ": " + name(method.getGenericReturnType()) + modifier + thrown
        : "new" + call + modifier + thrown;
  }

  private static String variables(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Stream.of(variables).map(PublicApiTest::bounded).collect(joining(", ", "<", ">"));
  }

  private static String bounded(TypeVariable<?> variable) {
    String bounds =
        Stream.of(variable.getBounds()).map(PublicApiTest::name).collect(joining(" & "));
    return variable.getName() + (bounds.equals("Object") ? "" : " extends " + bounds);
  }

  /**
   * Leaves out packages, so the listing also holds for the edition for Pekko. Marks Akka's function
   * types, which have the same names as those of the JDK.
   */
  private static String name(Type type) {
    return PACKAGE
        .matcher(type.getTypeName())
        .replaceAll(found -> found.group().contains(".japi.") ? "japi." : "")
        .replace('$', '.');
  }
}
