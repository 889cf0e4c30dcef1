package io.rankmesh.actor;

/**
 * Marks a type that the mesh serializes with its own Jackson CBOR binding.
 *
 * <p>All messages of the mesh implement this interface. Your messages can implement it too, or you
 * can bind them to any other serializer in Akka's registry. Strings, boxed primitives, primitive
 * arrays and the declared types of fields need neither this interface nor a binding. See
 * docs/reference/values.md. The reader ignores unknown fields, so a newer node can add fields.
 */
public interface MeshSerializable {}
