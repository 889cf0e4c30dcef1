package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.topology.RankSet;
import java.util.Optional;

/**
 * An accepted {@link Change}, as the control plane stores it.
 *
 * @param id the id of the request, by which a repetition is recognized
 * @param change the change; a {@code node} in it is the full address
 * @param ranks the ranks that have restarted when the change is complete
 * @param outcome empty while the change is in progress; never {@link Progress.Pending}
 */
@JsonTypeName("change-record")
public record ChangeRecord(
    String id, long generation, Change change, RankSet ranks, Optional<Progress> outcome) {}
