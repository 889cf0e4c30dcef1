/**
 * The manual time that TestSystemActor and TestProcAgent share. This package needs Akka's test kit,
 * which an application has only in its tests, so nothing else may use it.
 */
@InternalApi
package io.rankmesh.internal.lockstep;

import akka.annotation.InternalApi;
