/** An example: counts words on the ranks of a world. {@code mesh demo} runs it. */
package io.rankmesh.examples.wordcount;
