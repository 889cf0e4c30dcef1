/**
 * What a host does for services. {@code HostedServices} keeps the declarations, follows the plans
 * of the control plane and reports back. {@code Preparations} loads shards, {@code ShardFiles}
 * lists and deletes them on disk, and {@code StartFailures} delays the next attempt after a failed
 * one. Each call into the application runs on {@code CallThreads}, under a {@code Watchdog}.
 */
@InternalApi
package io.rankmesh.internal.host.service;

import akka.annotation.InternalApi;
