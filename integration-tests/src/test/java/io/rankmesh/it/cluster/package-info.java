/** A mesh of several JVMs: its lifecycle, and the loss of procs, hosts and control plane nodes. */
package io.rankmesh.it.cluster;
