/** An application that a debugger suspends, and its tests. */
package io.rankmesh.it.debugged;
