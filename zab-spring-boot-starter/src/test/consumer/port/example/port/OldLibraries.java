package example.port;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import org.eclipse.jetty.server.Server;

/** Runs the service beside its own Jetty, Jackson and Micrometer, and prints what each of them answers. */
public final class OldLibraries {
    public static void main(String[] args) throws Exception {
        Server jetty = new Server(new InetSocketAddress("127.0.0.1", 0));
        jetty.start();
        var request = (HttpURLConnection) jetty.getURI().toURL().openConnection();
        System.out.println("Answered by " + request.getHeaderField("Server"));
        System.out.println(JSON.std.asString("Jackson " + new ObjectMapper().version()));
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        meters.counter("orders").increment();
        System.out.println(meters.scrape());

        Service.main(args);
    }
}
