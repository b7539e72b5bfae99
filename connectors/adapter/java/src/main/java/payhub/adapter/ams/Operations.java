package payhub.adapter.ams;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.web.util.UriUtils;
import payhub.adapter.ams.model.Operation;
import payhub.adapter.ams.model.Receipt;

/** Helps to execute a reference at most once. */
public final class Operations {
  private Operations() {}

  /** Returns the receipt of an executed operation. */
  public static Receipt receipt(Operation operation, OffsetDateTime at) {
    return new Receipt(
        operation.getReference(),
        operation.getAccount(),
        operation.getAmount(),
        operation.getCurrency(),
        at);
  }

  /** Returns a string that is equal for all copies of a request. Store it to detect a conflict. */
  public static String fingerprint(Operation operation) {
    String amount = new BigDecimal(operation.getAmount()).stripTrailingZeros().toPlainString();
    return Stream.<Object>of(
            operation.getOperation(),
            operation.getAccount(),
            amount,
            operation.getCurrency(),
            operation.getDirection(),
            operation.getHold(),
            operation.getOriginal())
        .map(part -> UriUtils.encode(Objects.toString(part, ""), StandardCharsets.UTF_8))
        .collect(Collectors.joining("/"));
  }
}
