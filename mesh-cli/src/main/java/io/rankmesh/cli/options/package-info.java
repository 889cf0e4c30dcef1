/** Options and argument converters that several commands share. Contains no command. */
package io.rankmesh.cli.options;
