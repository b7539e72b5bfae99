import static org.codelibs.opensearch.runner.OpenSearchRunner.newConfigs;

import org.codelibs.opensearch.runner.OpenSearchRunner;

/** Runs one node of OpenSearch until it is killed. Arguments: its folder, the port for HTTP, the port for itself. */
public class Server {
    public static void main(String[] arguments) throws Exception {
        new OpenSearchRunner().onBuild((number, settings) -> {
            settings.put("network.host", "127.0.0.1");
            settings.put("http.port", arguments[1]);
            settings.put("transport.port", arguments[2]);
            settings.put("cluster.routing.allocation.disk.threshold_enabled", false);
            settings.put("http.max_content_length", "12mb");
            settings.put("node.processors", 1);
        }).build(newConfigs().basePath(arguments[0]).numOfNode(1).disableESLogger());
        System.out.println("serving");
        Thread.currentThread().join();
    }
}
