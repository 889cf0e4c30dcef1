/**
 * The threads on which the mesh runs futures and callbacks.
 *
 * <p>The mesh never uses the common ForkJoinPool or the timer of CompletableFuture, because an
 * application may occupy both for any time. Its own tasks run in the {@link
 * io.rankmesh.internal.concurrent.Background}, and those of the application as {@link
 * io.rankmesh.internal.concurrent.Callbacks}. The futures of an ActorSystem end with its {@link
 * io.rankmesh.internal.concurrent.Lifetime}.
 */
@InternalApi
package io.rankmesh.internal.concurrent;

import akka.annotation.InternalApi;
