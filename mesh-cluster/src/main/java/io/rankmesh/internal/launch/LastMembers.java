package io.rankmesh.internal.launch;

import static java.util.Objects.requireNonNull;

import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The addresses of the other members of a control plane node's cluster, in a file beside its store.
 * A restarted node finds its cluster there. Each line has an address, followed by the role if it is
 * that of a control plane node, or by {@code #} and a uid if the node ran with this store.
 */
record LastMembers(Path file) {
  private static final String ROLE = " " + MeshRoles.SYSTEM;
  private static final Pattern LINE =
      Pattern.compile("(akka://\\S+@\\S+:\\d+)(?:(" + ROLE + ")|#(-?\\d{1,19}))?");

  static LastMembers in(Path directory) {
    return new LastMembers(directory.resolve("members"));
  }

  /**
   * Returns the members; none if the file does not exist.
   *
   * @throws io.rankmesh.MeshException if the file can't be read or is corrupt
   */
  FormerCluster read() {
    List<String> controlPlane = new ArrayList<>();
    List<String> others = new ArrayList<>();
    List<ClusterNode> predecessors = new ArrayList<>();
    try {
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        Matcher member = LINE.matcher(line);
        if (!member.matches()) {
          throw new IOException("the file is corrupt");
        }
        if (member.group(3) != null) {
          predecessors.add(
              new ClusterNode(member.group(1), new BigInteger(member.group(3)).longValue()));
        } else {
          (member.group(2) == null ? others : controlPlane).add(member.group(1));
        }
      }
    } catch (IOException e) {
      throw StoreDirectory.refusal(
          file,
          "can't be read: " + StoreDirectory.reason(e),
          "repair it, or stop all nodes and start this one with --force-new-cluster");
    }
    return new FormerCluster(controlPlane, others, predecessors);
  }

  /** Replaces the members. A failure or a crash leaves the old ones or the new ones. */
  void write(FormerCluster members) throws IOException {
    List<String> lines = new ArrayList<>(members.others());
    members.controlPlane().forEach(node -> lines.add(node + ROLE));
    members.predecessors().forEach(node -> lines.add(node.address() + "#" + node.uid()));
    Path directory = requireNonNull(file.toAbsolutePath().getParent());
    PrivateDirectory.create(directory);
    StoreDirectory.replace(file, StandardCharsets.UTF_8.encode(String.join("\n", lines)));
    StoreDirectory.force(directory);
  }
}
