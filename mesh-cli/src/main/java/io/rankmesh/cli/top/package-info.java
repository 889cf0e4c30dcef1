/**
 * The full-screen commands {@code mesh top} and {@code mesh replay}. Only this package uses JLine.
 */
package io.rankmesh.cli.top;
