package payhub.connector;

import io.camunda.client.CamundaClient;
import io.camunda.client.CamundaClientBuilder;
import io.camunda.client.CredentialsProvider;
import java.net.URI;
import java.time.Duration;

/**
 * What a connector is started with.
 *
 * @param callTimeout for one request to the target; a call is interrupted after four times as long
 * @param maxJobs concurrent jobs per handler
 */
public record Settings(
    String targetUrl, Duration callTimeout, Duration lease, Duration retryBackoff, int maxJobs) {

  /** Reads TARGET_URL, CALL_TIMEOUT_MS, LEASE_MS and RETRY_BACKOFF_MS. */
  public static Settings fromEnvironment() {
    return new Settings(
        env("TARGET_URL", ""),
        millis("CALL_TIMEOUT_MS", "10000"),
        millis("LEASE_MS", "30000"),
        millis("RETRY_BACKOFF_MS", "1000"),
        32);
  }

  /** Returns the client of {@link #clientBuilder}, with the certificate of PAYHUB_CERT if set. */
  public static CamundaClient connect() {
    String cert = env("PAYHUB_CERT", "");
    String key = env("PAYHUB_KEY", "");
    if (cert.isEmpty() != key.isEmpty()) {
      throw new IllegalArgumentException("PAYHUB_CERT and PAYHUB_KEY must be set together");
    }
    CamundaClient client = clientBuilder().build();
    return cert.isEmpty() ? client : Credentials.withCertificate(client, cert, key);
  }

  /**
   * Returns a builder for PAYHUB_TOKEN and the ZEEBE_ variables. The client reads only its CAMUNDA_
   * ones itself. A builder cannot be given a client certificate.
   */
  public static CamundaClientBuilder clientBuilder() {
    String token = env("PAYHUB_TOKEN", "");
    boolean oauth = token.isEmpty() && isSet("CLIENT_ID");
    // Without a URL, the client would send the secret to Camunda's own authorization server.
    if (oauth && !(isSet("CLIENT_SECRET") && isSet("AUTHORIZATION_SERVER_URL"))) {
      throw new IllegalArgumentException(
          "ZEEBE_CLIENT_ID needs ZEEBE_CLIENT_SECRET and ZEEBE_AUTHORIZATION_SERVER_URL");
    }
    boolean tls =
        oauth
            || !env("PAYHUB_CERT", token).isEmpty()
            || isSet("CA_CERTIFICATE_PATH")
            || "false".equals(env("ZEEBE_INSECURE_CONNECTION", ""));
    String address = (tls ? "https://" : "http://") + env("ZEEBE_ADDRESS", "127.0.0.1:26500");
    URI gateway = URI.create(env("ZEEBE_GRPC_ADDRESS", address));
    CamundaClientBuilder builder =
        CamundaClient.newClientBuilder()
            .grpcAddress(gateway)
            .preferRestOverGrpc(false)
            .caCertificatePath(zeebe("CA_CERTIFICATE_PATH", null));
    if (oauth) {
      return builder.credentialsProvider(
          CredentialsProvider.newCredentialsProviderBuilder()
              .clientId(zeebe("CLIENT_ID", null))
              .clientSecret(zeebe("CLIENT_SECRET", null))
              .authorizationServerUrl(zeebe("AUTHORIZATION_SERVER_URL", null))
              .audience(zeebe("TOKEN_AUDIENCE", gateway.getHost()))
              .scope(zeebe("TOKEN_SCOPE", null))
              .build());
    }
    return token.isEmpty() ? builder : builder.credentialsProvider(Credentials.bearer(token));
  }

  static String env(String name, String fallback) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? fallback : value;
  }

  private static boolean isSet(String name) {
    return zeebe(name, null) != null;
  }

  private static String zeebe(String name, String fallback) {
    return env("ZEEBE_" + name, env("CAMUNDA_" + name, fallback));
  }

  private static Duration millis(String name, String fallback) {
    String text = env(name, fallback);
    if (!text.matches("[1-9][0-9]{0,11}")) {
      throw new IllegalArgumentException(
          name + " is \"" + text + "\", and must be a positive number of milliseconds");
    }
    return Duration.ofMillis(Long.parseLong(text));
  }
}
