package payhub.adapter.server;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.oauth2.core.DelegatingOAuth2TokenValidator;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.JwtAudienceValidator;
import org.springframework.security.oauth2.jwt.JwtClaimValidator;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtIssuerValidator;
import org.springframework.security.oauth2.jwt.JwtTimestampValidator;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/**
 * Authenticates each request on the hub's port, also for the application's own controllers. On the
 * provider's port it serves only the webhook.
 */
public final class Guard implements Filter {
  private static final Logger LOG = LoggerFactory.getLogger(Guard.class);

  private final Listeners listeners;
  private final Routes routes;
  private final boolean needsCertificate;
  private final JwtDecoder tokens;

  /** Creates the filter. It fetches the keys when the first token comes. */
  public Guard(Settings settings, Listeners listeners, Routes routes) {
    this.routes = routes;
    this.listeners = listeners;
    needsCertificate = settings.verifiesCertificates();
    tokens = settings.verifiesTokens() ? decoder(settings) : null;
  }

  private static JwtDecoder decoder(Settings settings) {
    NimbusJwtDecoder decoder =
        NimbusJwtDecoder.withJwkSetUri(settings.get("OAUTH_JWKS_URL"))
            .jwsAlgorithm(SignatureAlgorithm.RS256)
            .jwsAlgorithm(SignatureAlgorithm.PS256)
            .jwsAlgorithm(SignatureAlgorithm.ES256)
            .build();
    decoder.setJwtValidator(
        new DelegatingOAuth2TokenValidator<>(
            new JwtIssuerValidator(settings.get("OAUTH_ISSUER")),
            new JwtAudienceValidator(settings.get("OAUTH_AUDIENCE")),
            new JwtClaimValidator<>("exp", Objects::nonNull),
            new JwtTimestampValidator()));
    return decoder;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Listeners.Role role = listeners.roleOf(request);
    if (role == Listeners.Role.WEBHOOKS) {
      routes.serveWebhook((HttpServletRequest) request, (HttpServletResponse) response);
      return;
    }
    if (role == Listeners.Role.MANAGEMENT || isHub((HttpServletRequest) request)) {
      chain.doFilter(request, response);
      return;
    }
    Metrics.record("none", 401, Duration.ZERO);
    ((HttpServletResponse) response).setStatus(401);
    response.setContentType("application/json");
    response.getWriter().write("{\"reason\":\"the request has no valid credential\"}");
  }

  private boolean isHub(HttpServletRequest request) {
    // The application's own server.ssl properties may have turned the handshake's check off.
    Object certificate = request.getAttribute("jakarta.servlet.request.X509Certificate");
    if (needsCertificate && certificate == null) {
      return false;
    }
    if (tokens == null) {
      return true;
    }
    try {
      String authorization = Objects.toString(request.getHeader("Authorization"), "");
      tokens.decode(authorization.replaceFirst("^Bearer ", ""));
      return true;
    } catch (JwtException error) {
      LOG.warn("a token was rejected: {}", error.getMessage());
      return false;
    }
  }
}
