package payhub.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A call of a route. Its body is an InputStream, a value for JSON, or null. {@code events} has the
 * paths to the events in the response.
 */
record Call(
    String method,
    String path,
    Map<String, String> query,
    String key,
    Object body,
    List<String> events) {

  static String path(String... segments) {
    return Stream.of(segments).map(Call::escape).collect(Collectors.joining("/", "/v1/", ""));
  }

  Call after(String cursor) {
    Map<String, String> following = new HashMap<>(query);
    following.put("after", cursor);
    return new Call(method, path, following, key, body, events);
  }

  String target() {
    if (query.isEmpty()) {
      return path;
    }
    return query.entrySet().stream()
        .map(parameter -> escape(parameter.getKey()) + "=" + escape(parameter.getValue()))
        .collect(Collectors.joining("&", path + "?", ""));
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
