package payhub.adapter.rail;

import java.util.Map;

/** A request that claims to come from the provider. The names of its headers ignore case. */
public record Webhook(String path, String query, Map<String, String> headers, byte[] body) {}
