package io.zab.http.internal.http;

import java.time.Duration;
import java.util.Map;

/** Builds the requests of clients that a test cannot be, such as one on another machine. */
public final class Requests {
    private Requests() {}

    public static Request get(String path, boolean loopback, boolean secure, Map<String, String> headers) {
        Request.Client client = new Request.Client("client", loopback, secure, null);
        return new Request("GET", path, Map.of(), headers::get, new byte[0], Duration.ZERO, client);
    }
}
