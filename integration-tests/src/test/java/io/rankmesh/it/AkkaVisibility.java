package io.rankmesh.it;

import akka.Done;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.Source;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import java.util.List;
import java.util.stream.Stream;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.api.JavaUniverse;
import scala.reflect.api.Symbols;
import scala.reflect.api.Symbols.SymbolApi;

/**
 * Tells Akka's internal API from its public one. A declaration with {@code private[akka]} is public
 * in bytecode, so this class reads Scala's own signatures.
 */
final class AkkaVisibility {
  private static final JavaUniverse SCALA = scala.reflect.runtime.package$.MODULE$.universe();
  private static final JavaUniverse.JavaMirror MIRROR =
      SCALA.runtimeMirror(AkkaVisibility.class.getClassLoader());

  private AkkaVisibility() {}

  static boolean isInternal(JavaClass type) {
    return isAkka(type)
        && ((type.getPackageName() + ".").contains(".internal.")
            || isAnnotated(type)
            || isScala(type) && isRestricted(MIRROR.classSymbol(type.reflect()))
            || type.getEnclosingClass().filter(AkkaVisibility::isInternal).isPresent());
  }

  /** An overloaded name without annotation is internal only if all of its declarations are. */
  static boolean isInternal(JavaMember member) {
    if (!isAkka(member.getOwner())) {
      return false;
    }
    List<SymbolApi> declarations = isScala(member.getOwner()) ? declarations(member) : List.of();
    return isAnnotated(member)
        || !declarations.isEmpty() && declarations.stream().allMatch(AkkaVisibility::isRestricted);
  }

  /** Scala declares a static method in the companion object. */
  private static List<SymbolApi> declarations(JavaMember member) {
    SymbolApi owner = MIRROR.classSymbol(member.getOwner().reflect());
    return Stream.of(owner, owner.companion())
        .flatMap(symbol -> CollectionConverters.asJava(symbol.info().decls().sorted()).stream())
        .filter(declaration -> declaration.name().toString().equals(member.getName()))
        .toList();
  }

  private static boolean isAkka(JavaClass type) {
    return type.getName().startsWith(Done.class.getPackageName() + ".");
  }

  private static boolean isScala(JavaClass type) {
    return type.getSource().flatMap(Source::getFileName).orElse("").endsWith(".scala");
  }

  private static boolean isAnnotated(CanBeAnnotated declaration) {
    return declaration.isAnnotatedWith("akka.annotation.InternalApi")
        || declaration.isAnnotatedWith("akka.annotation.InternalStableApi");
  }

  private static boolean isRestricted(SymbolApi symbol) {
    return symbol.isPrivate() || !symbol.privateWithin().equals(((Symbols) SCALA).NoSymbol());
  }
}
