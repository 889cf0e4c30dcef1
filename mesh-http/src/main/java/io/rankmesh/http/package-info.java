/**
 * The web page, API, events, metrics and health checks of a mesh as an Akka HTTP route, {@link
 * io.rankmesh.http.MeshRoute}, and a server for it, {@link io.rankmesh.http.MeshHttp}.
 *
 * <pre>{@code
 * MeshRoute mesh = MeshRoute.create(Mesh.get(system));
 * Route routes = concat(pathPrefix("mesh", mesh::route), application);
 * CompletionStage<ServerBinding> server =
 *     Http.get(system).newServerAt("127.0.0.1", port).bind(routes);
 * }</pre>
 */
package io.rankmesh.http;
