/**
 * Serialization of messages: the mesh's own Jackson CBOR binding, the payload codec, and the
 * splitting of content that does not fit in one message.
 *
 * <p>The binding is named {@code mesh-cbor} and configured in this module's reference.conf. It does
 * not affect other serializers of the application.
 */
package io.rankmesh.protocol.wire;
