/** An application that tests pause in the middle of an ask. */
package io.rankmesh.it.paused;
