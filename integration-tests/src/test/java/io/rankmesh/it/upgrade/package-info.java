/** Tests that different versions of Rankmesh work together, or refuse each other. */
package io.rankmesh.it.upgrade;
