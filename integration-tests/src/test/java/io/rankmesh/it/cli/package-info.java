/** The commands of the distribution, as users run them. */
package io.rankmesh.it.cli;
