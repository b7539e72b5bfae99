package payhub.adapter.server;

import jakarta.servlet.ServletRequest;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.catalina.connector.Connector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;

/** Opens the ports for the hub, for the provider's webhooks and for management. */
public final class Listeners
    implements WebServerFactoryCustomizer<TomcatServletWebServerFactory>,
        ApplicationListener<WebServerInitializedEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  enum Role {
    CONTRACT,
    WEBHOOKS,
    MANAGEMENT
  }

  private record Extra(Role role, String host, Connector connector) {}

  private final InetSocketAddress contract;
  private final List<Extra> extras = new ArrayList<>();
  private final Map<Integer, Role> roles = new ConcurrentHashMap<>();

  /** Rejects settings with which anyone on the network could move money. */
  public Listeners(Settings settings, int defaultPort) {
    contract =
        settings.has("LISTEN")
            ? settings.address("LISTEN")
            : new InetSocketAddress("127.0.0.1", defaultPort);
    boolean authenticates = settings.verifiesTokens() || settings.verifiesCertificates();
    if (!contract.getAddress().isLoopbackAddress() && !authenticates) {
      throw new IllegalStateException(
          "LISTEN is not a loopback address, so set TLS_CLIENT_CA or OAUTH_JWKS_URL");
    }
    if (settings.has("MANAGEMENT_LISTEN")) {
      add(Role.MANAGEMENT, settings.address("MANAGEMENT_LISTEN"));
    }
    if (settings.has("WEBHOOK_LISTEN")) {
      add(Role.WEBHOOKS, settings.address("WEBHOOK_LISTEN"));
    }
  }

  private void add(Role role, InetSocketAddress address) {
    Connector connector = new Connector();
    connector.setProperty("address", address.getAddress().getHostAddress());
    connector.setPort(address.getPort());
    if (role == Role.WEBHOOKS) {
      // Some providers do not encode their queries.
      connector.setProperty("relaxedQueryChars", "|[]{}^");
    }
    extras.add(new Extra(role, address.getHostString(), connector));
  }

  @Override
  public void customize(TomcatServletWebServerFactory factory) {
    factory.setAddress(contract.getAddress());
    factory.setPort(contract.getPort());
    // An account number may have a slash.
    factory.addConnectorCustomizers(
        connector -> connector.setEncodedSolidusHandling("passthrough"));
    extras.forEach(extra -> factory.addAdditionalConnectors(extra.connector()));
  }

  @Override
  public void onApplicationEvent(WebServerInitializedEvent event) {
    if (event.getApplicationContext().getServerNamespace() != null) {
      return; // It is Actuator's own server.
    }
    for (Extra extra : extras) {
      roles.put(extra.connector().getLocalPort(), extra.role());
      String title = extra.role().name().toLowerCase(Locale.ROOT);
      LOG.info("{} on {}:{}", title, extra.host(), extra.connector().getLocalPort());
    }
    if (roles.putIfAbsent(event.getWebServer().getPort(), Role.CONTRACT) != null) {
      throw new IllegalStateException("LISTEN needs a port of its own");
    }
    LOG.info("listening on {}:{}", contract.getHostString(), event.getWebServer().getPort());
  }

  /** Returns null until the ports are known, so that no request passes as the hub's by default. */
  Role roleOf(ServletRequest request) {
    return roles.get(request.getLocalPort());
  }
}
