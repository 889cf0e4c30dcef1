package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import java.lang.reflect.InvocationTargetException;

/** Explains the failure of a getter, of which its author may not know that Jackson calls it. */
final class GetterWriter extends BeanPropertyWriter {
  private static final long serialVersionUID = 1L;

  GetterWriter(BeanPropertyWriter original, PropertyName name) {
    super(original, name);
  }

  @Override
  protected BeanPropertyWriter _new(PropertyName name) {
    return new GetterWriter(this, name);
  }

  @Override
  public void serializeAsField(Object bean, JsonGenerator out, SerializerProvider provider)
      throws Exception {
    try {
      super.serializeAsField(bean, out, provider);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error) {
        throw e;
      }
      throw Guard.refusal(
          out,
          "%s() threw %s; each getter is sent as a field, so give it @JsonIgnore or another name"
              .formatted(getMember().getName(), e.getCause()));
    }
  }
}
