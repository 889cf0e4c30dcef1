package io.rankmesh.internal.compute.collective;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * Where an {@link Endpoint} receives its packets.
 *
 * @param address where its node accepts direct connections; empty if all senders are on that node
 * @param id the id of the endpoint on its node
 */
@JsonTypeName("location")
public record Location(String address, long id) {}
