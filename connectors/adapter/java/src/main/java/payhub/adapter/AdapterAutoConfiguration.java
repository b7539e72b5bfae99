package payhub.adapter;

import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import payhub.adapter.ams.AccountRoutes;
import payhub.adapter.ams.AccountSystem;
import payhub.adapter.rail.Rail;
import payhub.adapter.rail.RailRoutes;
import payhub.adapter.server.Guard;
import payhub.adapter.server.Listeners;
import payhub.adapter.server.Routes;
import payhub.adapter.server.Settings;

/** Serves the application's {@link Rail} or {@link AccountSystem} bean. */
@AutoConfiguration
public class AdapterAutoConfiguration {
  @Bean
  Settings payhubSettings(Environment environment) {
    return new Settings(environment);
  }

  @Bean
  Listeners payhubListeners(
      Settings settings, Optional<Rail> rail, Optional<AccountSystem> system) {
    if (rail.isPresent() == system.isPresent()) {
      throw new IllegalStateException("declare one bean that is a Rail or an AccountSystem");
    }
    return new Listeners(settings, rail.isPresent() ? 9200 : 9100);
  }

  @Bean
  Guard payhubGuard(Settings settings, Listeners listeners, Routes routes) {
    return new Guard(settings, listeners, routes);
  }

  @Bean
  Routes payhubRoutes(Settings settings, Listeners listeners) {
    return new Routes(settings, listeners);
  }

  @Bean
  RouterFunction<ServerResponse> payhubRouter(
      Routes routes, Settings settings, Optional<Rail> rail, Optional<AccountSystem> system) {
    rail.ifPresent(adapter -> RailRoutes.add(routes, settings, adapter));
    system.ifPresent(adapter -> AccountRoutes.add(routes, settings, adapter));
    return routes.build();
  }
}
