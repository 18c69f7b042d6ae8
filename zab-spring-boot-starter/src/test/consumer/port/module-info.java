/** Does not require zab-http, which zab finds as a service. */
module example.port {
    requires io.zab.embedded;
}
