package payhub.connector;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import java.math.BigDecimal;
import java.util.Set;

/** Describes a handler's input as JSON Schema, from which payhub writes its element template. */
final class Descriptions {
  // A record may contain itself.
  private static final int MAX_DEPTH = 8;
  private static final Set<Class<?>> INTEGERS =
      Set.of(int.class, Integer.class, long.class, Long.class);

  private Descriptions() {}

  static String of(Handler<?, ?> handler) {
    ObjectNode description = Json.MAPPER.createObjectNode().put("jobType", handler.jobType);
    description.set("input", schema(Json.MAPPER.constructType(handler.inputType), 0));
    return description.toString();
  }

  /** Leaves the type open for a value that only an expression can give, such as a list. */
  private static ObjectNode schema(JavaType type, int depth) {
    ObjectNode schema = Json.MAPPER.createObjectNode();
    Class<?> raw = type.getRawClass();
    if (raw == String.class || raw == BigDecimal.class) {
      schema.put("type", "string");
    } else if (raw == boolean.class || raw == Boolean.class) {
      schema.put("type", "boolean");
    } else if (INTEGERS.contains(raw)) {
      schema.put("type", "integer");
    } else if (raw.isEnum()) {
      schema.put("type", "string").set("enum", Json.MAPPER.valueToTree(raw.getEnumConstants()));
    } else if (depth == 0 || raw.isRecord() && depth < MAX_DEPTH) {
      addProperties(schema.put("type", "object"), type, depth);
    }
    return schema;
  }

  private static void addProperties(ObjectNode schema, JavaType type, int depth) {
    ObjectNode properties = schema.putObject("properties");
    ArrayNode required = schema.putArray("required");
    for (BeanPropertyDefinition property :
        Json.MAPPER.getDeserializationConfig().introspect(type).findProperties()) {
      properties.set(property.getName(), schema(property.getPrimaryType(), depth + 1));
      AnnotatedMember member = property.getPrimaryMember();
      if (member.hasAnnotation(NotNull.class)
          || member.hasAnnotation(NotBlank.class)
          || member.hasAnnotation(NotEmpty.class)) {
        required.add(property.getName());
      }
    }
  }
}
