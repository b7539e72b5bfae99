package payhub.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.ElementKind;
import jakarta.validation.Path;
import jakarta.validation.Validation;
import jakarta.validation.Validator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.hibernate.validator.HibernateValidator;
import org.hibernate.validator.messageinterpolation.ParameterMessageInterpolator;
import org.hibernate.validator.spi.nodenameprovider.JavaBeanProperty;
import org.hibernate.validator.spi.nodenameprovider.Property;
import org.hibernate.validator.spi.nodenameprovider.PropertyNodeNameProvider;
import org.hibernate.validator.spi.nodenameprovider.PropertyNodeNameProviderContext;
import payhub.connector.UnreadableJobException.Problem;

/** Binds variables to an input type. Its messages name the field and never quote the value. */
final class Inputs {
  private static final Validator VALIDATOR =
      Validation.byProvider(HibernateValidator.class)
          .configure()
          .messageInterpolator(new ParameterMessageInterpolator())
          .propertyNodeNameProvider(new JsonNames())
          .buildValidatorFactory()
          .getValidator();

  private Inputs() {}

  /** Returns the variables to fetch for a type. An empty list fetches all. */
  static List<String> variableNames(Class<?> type) {
    BeanDescription bean = describe(type);
    List<String> names = new ArrayList<>();
    bean.findProperties().forEach(property -> names.add(property.getName()));
    if (names.isEmpty() || bean.findAnySetterAccessor() != null) {
      return List.of();
    }
    names.addAll(List.of(Delivery.MARKER, Lease.SENT));
    names.addAll(List.of("loopCounter", "tenantId", "traceparent", "tracestate"));
    names.addAll(List.of("transactionId", "payment"));
    return names;
  }

  static <I> I bind(JsonNode variables, Class<I> type) throws UnreadableJobException {
    I input;
    try {
      input = Json.MAPPER.treeToValue(variables, type);
    } catch (InvalidDefinitionException e) {
      throw new UnreadableJobException(new Outcome.Fatal<>(e.getOriginalMessage()));
    } catch (JsonProcessingException e) {
      StringBuilder path = new StringBuilder();
      if (e instanceof JsonMappingException mapping) {
        for (JsonMappingException.Reference step : mapping.getPath()) {
          path.append(step(step.getFieldName() == null ? step.getIndex() : step.getFieldName()));
        }
      }
      throw UnreadableJobException.invalid(
          List.of(new Problem(path.toString(), "has the wrong type or format")));
    }
    List<Problem> problems =
        VALIDATOR.validate(input).stream()
            .map(Inputs::problem)
            .sorted(Comparator.comparing(Problem::path).thenComparing(Problem::reason))
            .toList();
    if (!problems.isEmpty()) {
      throw UnreadableJobException.invalid(problems);
    }
    return input;
  }

  private static Problem problem(ConstraintViolation<?> violation) {
    StringBuilder path = new StringBuilder();
    for (Path.Node node : violation.getPropertyPath()) {
      path.append(step(node.getIndex() == null ? node.getKey() : node.getIndex()));
      path.append(node.getKind() == ElementKind.PROPERTY ? step(node.getName()) : "");
    }
    return new Problem(path.toString(), violation.getMessage());
  }

  private static String step(Object name) {
    return name == null ? "" : "/" + name.toString().replace("~", "~0").replace("/", "~1");
  }

  /** Names a property as Jackson does. */
  private static final class JsonNames implements PropertyNodeNameProvider {
    @Override
    public String getName(Property property, PropertyNodeNameProviderContext context) {
      if (property instanceof JavaBeanProperty member) {
        for (BeanPropertyDefinition known : describe(member.getDeclaringClass()).findProperties()) {
          if (known.getInternalName().equals(member.getName())) {
            return known.getName();
          }
        }
      }
      return property.getName();
    }
  }

  private static BeanDescription describe(Class<?> type) {
    return Json.MAPPER.getDeserializationConfig().introspect(Json.MAPPER.constructType(type));
  }
}
