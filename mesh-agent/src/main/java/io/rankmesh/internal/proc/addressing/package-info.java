/**
 * The messaging of one proc: the ports of its actors and clients, and the address book that finds
 * the routes for what they send.
 */
@InternalApi
package io.rankmesh.internal.proc.addressing;

import akka.annotation.InternalApi;
