package payhub.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import payhub.connector.UnreadableJobException.Problem;

/** Resolves secret references, and keeps their values out of logs and reports. */
final class Secrets {
  private static final String NAME = "secrets\\.([A-Za-z0-9_][A-Za-z0-9_.-]*)";
  private static final Pattern BRACED = Pattern.compile("\\{\\{\\s*" + NAME + "\\s*}}");
  private static final Pattern BARE = Pattern.compile(NAME);

  /** Masking anything shorter would garble ordinary text. */
  private static final int MIN_LENGTH = 4;

  private final SecretProvider provider;

  /** The longest comes first, because one form may contain another. */
  private final Set<String> forms =
      new ConcurrentSkipListSet<>(
          Comparator.comparingInt(String::length).reversed().thenComparing(form -> form));

  Secrets(SecretProvider provider) {
    this.provider = provider;
  }

  /** Replaces all references in a string that the model's author wrote. */
  String resolve(String text) throws UnreadableJobException {
    Matcher bare = BARE.matcher(text);
    return bare.matches() ? value(bare.group(1)) : resolveBraced(text);
  }

  /** Replaces only the references in the literal parts of the first template that matches. */
  String resolveAuthored(String path, String value, List<String> templates)
      throws UnreadableJobException {
    for (String template : templates) {
      String[] parts = template.split(Pattern.quote("{{*}}"), -1);
      if (parts.length == 1 && value.equals(template)) {
        return resolve(value);
      }
      List<Offsets> offsets = locate(parts, value);
      StringBuilder resolved = new StringBuilder();
      int end = 0;
      for (int i = 0; i < offsets.size(); i++) {
        if (!BRACED.matcher(parts[i]).find()) {
          continue;
        }
        int first = offsets.get(i).first();
        if (first != offsets.get(i).last()) {
          throw UnreadableJobException.invalid(
              List.of(new Problem(path, "has data that repeats the model's secret reference")));
        }
        resolved.append(value, end, first).append(resolveBraced(parts[i]));
        end = first + parts[i].length();
      }
      if (end > 0) {
        return resolved + value.substring(end);
      }
    }
    return value;
  }

  /** Masks the resolved secrets, also in their JSON, URL and base64 forms. */
  String redact(String text) {
    String redacted = String.valueOf(text);
    for (String form : forms) {
      redacted = redacted.replace(form, "****");
    }
    return redacted;
  }

  /** Masks the resolved secrets in every string of a JSON value. */
  JsonNode redact(JsonNode value) {
    if (value instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      object
          .properties()
          .forEach(field -> copy.set(redact(field.getKey()), redact(field.getValue())));
      return copy;
    }
    if (value instanceof ArrayNode array) {
      ArrayNode copy = array.arrayNode();
      array.forEach(item -> copy.add(redact(item)));
      return copy;
    }
    return value.isTextual() ? new TextNode(redact(value.textValue())) : value;
  }

  private String resolveBraced(String text) throws UnreadableJobException {
    Matcher reference = BRACED.matcher(text);
    StringBuilder resolved = new StringBuilder();
    while (reference.find()) {
      reference.appendReplacement(resolved, Matcher.quoteReplacement(value(reference.group(1))));
    }
    return reference.appendTail(resolved).toString();
  }

  private String value(String name) throws UnreadableJobException {
    Optional<String> found;
    try {
      found = provider.find(name);
    } catch (IOException | RuntimeException e) {
      String message = "secret " + name + " cannot be read: " + e.getClass().getSimpleName();
      throw new UnreadableJobException(new Outcome.NotSent<>(message, true, null));
    }
    if (found.isEmpty()) {
      throw new UnreadableJobException(new Outcome.Fatal<>("secret " + name + " is not set"));
    }
    String value = found.get();
    if (value.length() >= MIN_LENGTH) {
      String query = URLEncoder.encode(value, UTF_8);
      forms.addAll(
          List.of(
              value,
              new String(JsonStringEncoder.getInstance().quoteAsString(value)),
              query,
              query.replace("+", "%20"),
              Base64.getEncoder().encodeToString(value.getBytes(UTF_8)),
              Base64.getUrlEncoder().encodeToString(value.getBytes(UTF_8))));
    }
    return value;
  }

  private record Offsets(int first, int last) {}

  /** Returns the earliest and latest offset of each part, or none if the value does not match. */
  private static List<Offsets> locate(String[] parts, String value) {
    int n = parts.length - 1;
    int tail = value.length() - parts[n].length();
    if (n == 0
        || !value.startsWith(parts[0])
        || !value.endsWith(parts[n])
        || tail < parts[0].length()) {
      return List.of();
    }
    int[] first = new int[n];
    for (int i = 1; i < n; i++) {
      first[i] = value.substring(0, tail).indexOf(parts[i], first[i - 1] + parts[i - 1].length());
      if (first[i] < 0) {
        return List.of();
      }
    }
    Offsets[] offsets = new Offsets[n + 1];
    offsets[0] = new Offsets(0, 0);
    offsets[n] = new Offsets(tail, tail);
    for (int i = n - 1; i > 0; i--) {
      int last = value.lastIndexOf(parts[i], offsets[i + 1].last() - parts[i].length());
      offsets[i] = new Offsets(first[i], last);
    }
    return List.of(offsets);
  }
}
