/** Runs the items of a map on whichever ranks are free. */
package io.rankmesh.internal.compute.task;
