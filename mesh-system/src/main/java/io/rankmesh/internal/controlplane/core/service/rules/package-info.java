/**
 * Every condition on a start or a move. {@code Rules} lists them, and {@code Preferences} chooses
 * among the hosts that they allow. The rules follow Elasticsearch's allocation deciders.
 *
 * <p>To add a rule, write a class that implements {@code Rule}, add it to {@code Rules}, and test
 * it in {@code RulesTest}. If it can keep a rank from starting, operators must see its reason. If
 * no constant of {@link io.rankmesh.service.WaitReason} fits, add one. That changes the API and the
 * protocol; see CONTRIBUTING.md for both. A rule that needs a setting of a node gets it through
 * {@code HostResources}, as the capacity does.
 */
@InternalApi
package io.rankmesh.internal.controlplane.core.service.rules;

import akka.annotation.InternalApi;
