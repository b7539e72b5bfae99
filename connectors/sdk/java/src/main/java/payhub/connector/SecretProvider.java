package payhub.connector;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** A store of secrets. */
@FunctionalInterface
public interface SecretProvider {
  /** Returns a secret, or nothing if there is none. It throws if the store is unreachable. */
  Optional<String> find(String name) throws IOException;

  /** Reads {@code SECRET_<name>}, or else the file {@code <name>} in {@code SECRETS_DIR}. */
  static SecretProvider environment() {
    return name -> {
      Optional<String> value = Optional.ofNullable(System.getenv("SECRET_" + name));
      String folder = Settings.env("SECRETS_DIR", "");
      if (value.isPresent() || folder.isEmpty()) {
        return value;
      }
      try {
        return Optional.of(Files.readString(Path.of(folder, name)).replaceFirst("[\r\n]+\\z", ""));
      } catch (NoSuchFileException e) {
        return Optional.empty();
      }
    };
  }
}
