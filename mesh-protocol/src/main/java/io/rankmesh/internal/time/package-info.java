/**
 * The clocks of the mesh (docs/adr/quorums-and-leases.md).
 *
 * <ul>
 *   <li>Code that waits for others measures with the {@link io.rankmesh.internal.time.AwakeClock},
 *       and actors with {@link io.rankmesh.internal.time.Timers}. A process that was paused then
 *       does not blame its peers for their silence.
 *   <li>The holder of a lease measures with {@link java.lang.System#nanoTime}, because its lease
 *       also runs out during a pause.
 *   <li>The {@link io.rankmesh.internal.time.WallClock} is for timestamps only.
 * </ul>
 */
@InternalApi
package io.rankmesh.internal.time;

import akka.annotation.InternalApi;
