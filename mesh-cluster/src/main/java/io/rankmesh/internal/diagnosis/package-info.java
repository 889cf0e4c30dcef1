/** The client side of diagnosis: inspects procs and hosts. */
package io.rankmesh.internal.diagnosis;
