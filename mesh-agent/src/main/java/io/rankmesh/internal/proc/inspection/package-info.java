/** Reads what the actors of this JVM are doing, without their cooperation. */
package io.rankmesh.internal.proc.inspection;
