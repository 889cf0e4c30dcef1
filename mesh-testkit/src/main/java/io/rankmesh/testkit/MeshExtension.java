package io.rankmesh.testkit;

import io.rankmesh.Mesh;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Starts and closes the mesh of a class annotated with {@link MeshTest}. */
final class MeshExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
  @Override
  public void beforeAll(ExtensionContext context) {
    // A nested class without the annotation uses the mesh of the enclosing class.
    AnnotationSupport.findAnnotation(context.getRequiredTestClass(), MeshTest.class)
        .map(options -> TestMesh.start(options.hosts(), String.join("\n", options.settings())))
        .ifPresent(mesh -> store(context).put(TestMesh.class, mesh));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    TestMesh own = store(context).remove(TestMesh.class, TestMesh.class);
    if (own != null) {
      own.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == TestMesh.class || type == Mesh.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    TestMesh mesh = mesh(context);
    return parameter.getParameter().getType() == TestMesh.class ? mesh : mesh.mesh();
  }

  private static TestMesh mesh(ExtensionContext context) {
    return store(context).get(TestMesh.class, TestMesh.class);
  }

  private static Store store(ExtensionContext context) {
    return context.getStore(Namespace.create(MeshExtension.class));
  }
}
