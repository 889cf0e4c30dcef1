/** Tests of user values, whose classes must be outside the packages of the protocol. */
package io.rankmesh.values;
