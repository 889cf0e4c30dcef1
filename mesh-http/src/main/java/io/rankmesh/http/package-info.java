/**
 * The web page, API, events, metrics and health checks of a mesh as an Akka HTTP route, {@link
 * io.rankmesh.http.MeshRoute}, and a server for it, {@link io.rankmesh.http.MeshHttp}. The JSON
 * documents come from {@code io.rankmesh.internal.view}.
 */
package io.rankmesh.http;
