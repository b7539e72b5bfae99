package payhub.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.regex.Pattern;

/** Turns the calls of routes into requests. */
record Transport(String url, String key, String tenant, Retry retry) {
  private static final Pattern HTTP_URL = Pattern.compile("(?i)https?://\\S+");

  <T> T one(Call call, Class<T> type) {
    return retry.send(build(call), content -> read(call, content, type));
  }

  /** Reads each page only when it is needed. Only a feed has hasMore, and then always a cursor. */
  <T> Iterable<T> pages(Call first, Class<T> type) {
    return () ->
        new Iterator<>() {
          private Call call = first;

          @Override
          public boolean hasNext() {
            return call != null;
          }

          @Override
          public T next() {
            if (call == null) {
              throw new NoSuchElementException();
            }
            JsonNode page = one(call, JsonNode.class);
            boolean hasMore = page.path("hasMore").asBoolean(page.has("next"));
            call = hasMore ? call.after(page.path("next").asText()) : null;
            return type.isInstance(page) ? type.cast(page) : Json.convert(page, type);
          }
        };
  }

  <T> Iterable<T> items(Call first, Class<T> type) {
    return () ->
        new Iterator<>() {
          private final Iterator<JsonNode> pages = pages(first, JsonNode.class).iterator();
          private Iterator<JsonNode> items = Collections.emptyIterator();

          @Override
          public boolean hasNext() {
            while (!items.hasNext() && pages.hasNext()) {
              items = pages.next().path("items").iterator();
            }
            return items.hasNext();
          }

          @Override
          public T next() {
            hasNext();
            return Json.convert(items.next(), type);
          }
        };
  }

  /** A download is read whole, so that a broken one is repeated and never looks like a file. */
  private static <T> T read(Call call, byte[] content, Class<T> type) {
    if (type == InputStream.class) {
      return type.cast(new ByteArrayInputStream(content));
    }
    if (call.events().isEmpty()) {
      return type == Void.class ? null : Json.parse(content, type);
    }
    JsonNode value = Json.parse(content, JsonNode.class);
    call.events().forEach(path -> Events.moveData(value, path));
    return Json.convert(value, type);
  }

  private HttpRequest build(Call call) {
    if (!HTTP_URL.matcher(url).matches()) {
      throw new IllegalArgumentException("the URL must be like https://hub.example");
    }
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + call.target()));
    request.timeout(retry.timeout()).header("Prefer", "wait=5");
    if (!call.method().equals("GET") || call.body() != null) {
      boolean isFile = call.body() instanceof InputStream;
      request
          .method(call.method(), BodyPublishers.ofByteArray(content(call.body())))
          .header("Content-Type", isFile ? "application/octet-stream" : "application/json");
    }
    // A key from a file ends in a line break.
    addHeader(request, "Authorization", key == null ? null : "Bearer " + key.strip());
    addHeader(request, "Platform-TenantId", tenant);
    addHeader(request, "Idempotency-Key", call.key());
    return request.build();
  }

  /** The JDK's own error would quote the value, which may be a secret. */
  private static void addHeader(HttpRequest.Builder request, String name, String value) {
    if (value == null) {
      return;
    }
    if (value.chars().anyMatch(c -> c < ' ' || c > '~')) {
      throw new IllegalArgumentException("the header " + name + " must be printable ASCII");
    }
    request.header(name, value);
  }

  private static byte[] content(Object body) {
    try {
      if (body instanceof InputStream file) {
        return file.readAllBytes();
      }
      return body == null ? new byte[0] : Json.write(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
