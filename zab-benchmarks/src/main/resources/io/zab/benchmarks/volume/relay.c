// relay CONTROL PORT...: listens PORT_OFFSET above each loopback port, and forwards to it with a delay of half a round trip.
// One thread reads, waits and writes for each direction, which Java's timeouts of whole milliseconds do not allow.
// The relay closes its output once it listens, and ends with its input.
#include "control.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/prctl.h>

enum { CHUNKS_MAX = 1024, CHUNK_BYTES_MAX = 64 * 1024 };

struct chunk {
    int64_t due;
    ssize_t length;
    char *bytes;
};

struct direction {
    int source, target;
};

static struct control *control;

static struct sockaddr_in loopback(int port) {
    return (struct sockaddr_in) {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

// Returns a chunk without bytes at the end of the stream.
static struct chunk receive(int source) {
    char buffer[CHUNK_BYTES_MAX];
    struct chunk chunk = {.length = recv(source, buffer, sizeof buffer, 0)};
    chunk.due = nano_time() + control->round_trip_nanos / 2;
    if (chunk.length > 0) {
        require((chunk.bytes = malloc(chunk.length)) != NULL, "hold a message");
        memcpy(chunk.bytes, buffer, chunk.length);
    }
    return chunk;
}

static void *delay(void *argument) {
    const struct direction *direction = argument;
    struct chunk ring[CHUNKS_MAX];
    uint64_t received = 0, sent = 0;
    int reading = 1, writing = 1, on = 1;
    setsockopt(direction->target, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    while (writing) {
        if (sent < received) {
            struct chunk oldest = ring[sent % CHUNKS_MAX];
            int64_t remaining = oldest.due - nano_time();
            if (remaining <= 0) {
                writing = oldest.bytes && send(direction->target, oldest.bytes, oldest.length, MSG_NOSIGNAL) == oldest.length;
                free(oldest.bytes);
                sent++;
                continue;
            }
            struct pollfd source = {.fd = reading && received - sent < CHUNKS_MAX ? direction->source : -1, .events = POLLIN};
            struct timespec timeout = to_timespec(remaining);
            if (ppoll(&source, 1, &timeout, NULL) <= 0) {
                continue;
            }
        }
        struct chunk newest = receive(direction->source);
        ring[received++ % CHUNKS_MAX] = newest;
        reading = newest.bytes != NULL;
    }
    while (sent < received) {
        free(ring[sent++ % CHUNKS_MAX].bytes);
    }
    shutdown(direction->target, SHUT_RDWR); // This also ends the opposite direction.
    return NULL;
}

static void *relay_connection(void *argument) {
    int caller = (intptr_t) argument, server = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address;
    socklen_t length = sizeof address;
    require(getsockname(caller, &address, &length) == 0, "read a connection's port");
    address = loopback(ntohs(address.sin_port) - PORT_OFFSET);
    if (connect(server, &address, sizeof address) == 0) {
        struct direction requests = {caller, server}, replies = {server, caller};
        pthread_t thread;
        require(pthread_create(&thread, NULL, delay, &replies) == 0, "start a thread");
        delay(&requests);
        pthread_join(thread, NULL);
    }
    close(server);
    close(caller);
    return NULL;
}

static int listen_on(int port) {
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    struct sockaddr_in address = loopback(port);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    require(bind(listener, &address, sizeof address) == 0 && listen(listener, SOMAXCONN) == 0, "listen on a port");
    return listener;
}

int main(int argc, char **argv) {
    int ports = argc - 2;
    struct pollfd watched[ports + 1];
    control = map_control(argv[1]);
    prctl(PR_SET_TIMERSLACK, 1L);
    for (int i = 0; i < ports; i++) {
        watched[i] = (struct pollfd) {.fd = listen_on(atoi(argv[i + 2]) + PORT_OFFSET), .events = POLLIN};
    }
    watched[ports] = (struct pollfd) {.fd = STDIN_FILENO, .events = POLLIN};
    puts("listening");
    fclose(stdout);

    while (poll(watched, ports + 1, -1) > 0 && !watched[ports].revents) {
        for (int i = 0; i < ports; i++) {
            intptr_t caller = watched[i].revents ? accept(watched[i].fd, NULL, NULL) : -1;
            if (caller >= 0) {
                pthread_t thread;
                require(pthread_create(&thread, NULL, relay_connection, (void *) caller) == 0, "start a thread");
                pthread_detach(thread);
            }
        }
    }
    return 0;
}
