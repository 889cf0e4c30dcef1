package io.rankmesh.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A JSON object. Keeps the order of its keys. An empty Optional becomes null, so that every key is
 * present. The keys are documented in docs/reference/json.md.
 */
public final class Json {
  @JsonValue private final Map<String, Object> entries = new LinkedHashMap<>();

  public Json with(String key, Object value) {
    entries.put(key, value);
    return this;
  }

  Json without(String key) {
    entries.remove(key);
    return this;
  }
}
