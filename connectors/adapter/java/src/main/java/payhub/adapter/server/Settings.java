package payhub.adapter.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Reads the settings that the libraries of all languages share. */
public record Settings(Environment environment) {
  /** Returns a setting, or the empty string. */
  public String get(String name) {
    return environment.getProperty(name, "");
  }

  /** Reports whether settings that go together are set. It throws if only some are. */
  public boolean has(String... names) {
    List<String> missing = Stream.of(names).filter(name -> get(name).isEmpty()).toList();
    if (!missing.isEmpty() && missing.size() < names.length) {
      throw new IllegalStateException(
          missing.getFirst() + " is not set, and " + String.join(", ", names) + " go together");
    }
    return missing.isEmpty();
  }

  InetSocketAddress address(String name) {
    Matcher parts = Pattern.compile("(.+):(\\d+)").matcher(get(name));
    if (!parts.matches()) {
      throw new IllegalStateException(name + " must be an address such as 127.0.0.1:9200");
    }
    return new InetSocketAddress(parts.group(1), Integer.parseInt(parts.group(2)));
  }

  boolean verifiesTokens() {
    return has("OAUTH_JWKS_URL", "OAUTH_ISSUER", "OAUTH_AUDIENCE");
  }

  boolean verifiesCertificates() {
    return has("TLS_CLIENT_CA");
  }

  int maxRequests() {
    return count("MAX_REQUESTS", 256);
  }

  Duration timeout() {
    return Duration.ofSeconds(count("TIMEOUT_SECONDS", 120));
  }

  private int count(String name, int fallback) {
    if (!get(name).matches("([1-9]\\d*)?")) {
      throw new IllegalStateException(name + " must be a whole number above 0");
    }
    return has(name) ? Integer.parseInt(get(name)) : fallback;
  }
}
