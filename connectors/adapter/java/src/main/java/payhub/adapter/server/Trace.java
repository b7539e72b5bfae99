package payhub.adapter.server;

import jakarta.servlet.http.HttpServletRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.slf4j.MDC;

/** Keeps the payment and the W3C trace context of the current request in SLF4J's MDC. */
public final class Trace {
  /** Shows both ids in Spring Boot's default log format, unless a line has neither. */
  static final String LOG_PATTERN = "%X{payhubIds:-}";

  private static final Pattern PAYMENT = Pattern.compile("[\\w.:%-]{1,128}");
  private static final Pattern PARENT = Pattern.compile("00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");
  private static final Pattern STATE = Pattern.compile("[ -~]{1,512}");

  private Trace() {}

  /** Returns the headers that continue the current trace, for a call to the provider. */
  public static Map<String, String> headers() {
    Map<String, String> headers = new HashMap<>();
    for (String name : List.of("traceparent", "tracestate")) {
      if (MDC.get(name) != null) {
        headers.put(name, MDC.get(name));
      }
    }
    return headers;
  }

  /** Makes a request the current one of this thread, and returns what undoes that. */
  static Runnable begin(HttpServletRequest request) {
    final Map<String, String> before = copy();
    String ids = "";
    if (put("transactionId", request.getHeader("Payhub-Transaction-Id"), PAYMENT)) {
      ids += " transactionId=" + MDC.get("transactionId");
    }
    if (put("traceparent", request.getHeader("traceparent"), PARENT)) {
      MDC.put("traceId", MDC.get("traceparent").substring(3, 35));
      ids += " traceId=" + MDC.get("traceId");
      put("tracestate", request.getHeader("tracestate"), STATE);
    }
    if (!ids.isEmpty()) {
      MDC.put("payhubIds", "[" + ids.strip() + "] ");
    }
    return () -> MDC.setContextMap(before);
  }

  /** Returns a call that keeps the current request on another thread. */
  static <T> Callable<T> carry(Callable<T> call) {
    Map<String, String> context = copy();
    return () -> {
      MDC.setContextMap(context);
      try {
        return call.call();
      } finally {
        MDC.clear();
      }
    };
  }

  private static Map<String, String> copy() {
    Map<String, String> context = MDC.getCopyOfContextMap();
    return context == null ? Map.of() : context;
  }

  private static boolean put(String key, String value, Pattern format) {
    boolean isValid = value != null && format.matcher(value).matches();
    if (isValid) {
      MDC.put(key, value);
    }
    return isValid;
  }
}
