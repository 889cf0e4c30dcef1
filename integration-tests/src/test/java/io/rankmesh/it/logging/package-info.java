/** An application with a logback.xml, and its tests. */
package io.rankmesh.it.logging;
