/** The code of the recipes for services in docs/how-to, and its tests. */
package io.rankmesh.it.recipes;
