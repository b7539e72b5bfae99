package payhub.adapter.server;

import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Turns the library's settings into defaults of Spring Boot's properties. */
public final class ServerDefaults implements EnvironmentPostProcessor {
  @Override
  public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication app) {
    Settings settings = new Settings(environment);
    Map<String, Object> defaults = new HashMap<>();
    // The spare threads reject the requests above the limit.
    defaults.put("server.tomcat.threads.max", settings.maxRequests() + 16);
    // The hub must close an idle connection first, or a request could be lost on it.
    defaults.put("server.tomcat.keep-alive-timeout", "120s");
    defaults.put("spring.lifecycle.timeout-per-shutdown-phase", settings.timeout().toString());
    defaults.put("logging.pattern.correlation", Trace.LOG_PATTERN);
    // These would consume a webhook's body, whose bytes are signed.
    defaults.put("spring.mvc.formcontent.filter.enabled", false);
    defaults.put("spring.servlet.multipart.enabled", false);
    if (settings.has("TLS_CERT", "TLS_KEY")) {
      defaults.put("server.ssl.certificate", "file:" + settings.get("TLS_CERT"));
      defaults.put("server.ssl.certificate-private-key", "file:" + settings.get("TLS_KEY"));
    }
    if (settings.verifiesCertificates() && settings.has("TLS_CLIENT_CA", "TLS_CERT", "TLS_KEY")) {
      defaults.put("server.ssl.trust-certificate", "file:" + settings.get("TLS_CLIENT_CA"));
      defaults.put("server.ssl.client-auth", "need");
    }
    environment.getPropertySources().addLast(new MapPropertySource("payhub", defaults));
  }
}
