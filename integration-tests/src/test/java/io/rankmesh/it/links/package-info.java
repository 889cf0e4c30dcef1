/**
 * Links between two nodes under faults: each message has an outcome (RT-5).
 *
 * <p>{@link io.rankmesh.it.links.LinkFaultsIT} and {@link io.rankmesh.it.links.LargeMessagesIT} run
 * on any machine. {@link io.rankmesh.it.links.NetworkFaultsIT} needs root, for {@link
 * io.rankmesh.chaos.lab.Netlab}.
 */
package io.rankmesh.it.links;
