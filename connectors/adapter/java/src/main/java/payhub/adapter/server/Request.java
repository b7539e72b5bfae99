package payhub.adapter.server;

import jakarta.validation.Validator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.util.UriUtils;
import tools.jackson.core.JacksonException;

/** A copy of a request. Tomcat reuses its own after a timeout, while a handler may still run. */
public record Request(
    String path,
    String query,
    String id,
    Map<String, String> parameters,
    Map<String, String> headers,
    byte[] bytes) {
  private static final Validator VALIDATOR =
      jakarta.validation.Validation.buildDefaultValidatorFactory().getValidator();

  static Request read(ServerRequest request, int maxBody) throws IOException {
    byte[] bytes = request.servletRequest().getInputStream().readNBytes(maxBody + 1);
    if (bytes.length > maxBody) {
      throw new Failure(413, "the request is too large");
    }
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(request.headers().asHttpHeaders().toSingleValueMap());
    String id = request.pathVariables().get("id");
    // A provider's query may have characters that no URI allows.
    String query = Objects.toString(request.servletRequest().getQueryString(), "");
    String path = UriUtils.decode(request.servletRequest().getRequestURI(), StandardCharsets.UTF_8);
    return new Request(path, query, id, request.params().toSingleValueMap(), headers, bytes);
  }

  /** Returns the body, if it is valid by the contract. */
  public <T> T body(Class<T> type) {
    // A web page can send other types to a loopback address.
    if (!headers.getOrDefault("Content-Type", "").startsWith("application/json")) {
      throw new Failure(400, "the Content-Type must be application/json");
    }
    T body;
    try {
      body = Json.MAPPER.readValue(bytes, type);
    } catch (JacksonException error) {
      throw new Failure(400, "the body is not the contract's JSON " + error.getPathReference());
    }
    for (var violation : VALIDATOR.validate(body)) {
      throw new Failure(400, violation.getPropertyPath() + " " + violation.getMessage());
    }
    return body;
  }

  /** Returns a required query parameter. */
  public String parameter(String name) {
    return required(name, parameters.get(name));
  }

  /** Returns a percent-encoded header, or null. */
  public String header(String name) {
    String value = headers.get(name);
    return value == null ? null : UriUtils.decode(value, StandardCharsets.UTF_8);
  }

  /** Returns a required header. */
  public String requiredHeader(String name) {
    return required(name, header(name));
  }

  private static String required(String name, String value) {
    if (value == null) {
      throw new Failure(400, "the request lacks " + name);
    }
    return value;
  }
}
