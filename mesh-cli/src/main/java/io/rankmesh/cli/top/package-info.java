/** The full-screen command {@code mesh top}. Only this package uses JLine. */
package io.rankmesh.cli.top;
