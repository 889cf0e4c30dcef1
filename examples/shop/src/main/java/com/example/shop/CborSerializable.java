package com.example.shop;

/** Marks the messages that Akka serializes with Jackson; see application.conf. */
public interface CborSerializable {}
