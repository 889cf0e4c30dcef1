/** An application that ends in the way that its argument names, and the tests of its command. */
package io.rankmesh.it.exits;
