package io.rankmesh.testkit;

/** The exception that {@link TestMesh#failNext} makes an actor throw. */
public final class InjectedFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InjectedFailure() {
    super("requested by TestMesh.failNext");
  }
}
