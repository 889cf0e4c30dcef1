/** An application that saves its state when it is asked to exit. */
package io.rankmesh.it.driver;
