package io.rankmesh.internal.compute.closure;

import java.util.List;
import java.util.Optional;

/** What a method does that matters for the inputs of a function. Classes have binary names. */
sealed interface Fact {
  /**
   * It calls a method, or creates a lambda that does.
   *
   * @param signature the name and the descriptor
   */
  record Call(String owner, String signature, boolean isVirtual, boolean isLambda) implements Fact {
    @Override
    public String toString() {
      return owner + "." + signature;
    }
  }

  /** One of its lambdas is the function of a job, of a map or of a RankLocal. */
  record Function(Call lambda) implements Fact {}

  /** Returns whether a type is one of the interfaces of such functions. */
  static boolean isOfFunction(String type) {
    return type.startsWith("io.rankmesh.compute.");
  }

  /** It has an instance of this class. */
  record Instance(String type) implements Fact {}

  record Read(Static field) implements Fact {}

  /**
   * It assigns a static field.
   *
   * @param source the facts of the code that computes the value, and of the conditions just before
   *     it
   * @param constant the value, if the code has it as a literal. That of null is zero.
   * @param isUpdate whether the value is computed from the old one
   */
  record Write(Static field, List<Fact> source, Optional<Object> constant, boolean isUpdate)
      implements Fact {
    /** Returns whether the value is null, false or zero. */
    boolean isReset() {
      return constant.filter(Write::isZero).isPresent();
    }

    static boolean isZero(Object literal) {
      return literal instanceof Number number && number.doubleValue() == 0;
    }
  }

  /** It passes an object, or a part of it, from one place to another. */
  record Flow(Place from, Place to) implements Fact {}

  /** Where an object comes from, or goes to. */
  sealed interface Place {}

  record Static(String owner, String name) implements Place {
    @Override
    public String toString() {
      return owner + "." + name;
    }
  }

  /** A field of all objects of a class. */
  record Part(String owner, String name) implements Place {}

  /** A parameter of a method, where the receiver is the first; or at -1, its result. */
  record Parameter(String method, int index) implements Place {}

  record Text(String constant) implements Place {}

  enum Use implements Place {
    /** The object is modified. */
    CHANGE,
    /** It is modified with a new value, and not as a counter or a cache is. */
    SET,
    /** Its contents may influence something other than itself or a log. */
    OBSERVE,
    /** The object is the name of an environment variable, or the map of all of them. */
    VARIABLE,
    /** The same for system properties. */
    PROPERTY
  }
}
