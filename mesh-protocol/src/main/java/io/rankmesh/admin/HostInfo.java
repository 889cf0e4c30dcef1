package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.RankSet;

/**
 * One of the hosts of a world, as listed in a {@code WorldSnapshot}.
 *
 * @param ranks the ranks that it runs or will start
 */
@ApiMayChange
@JsonTypeName("host-info")
public record HostInfo(HostId host, String node, RankSet ranks) {}
