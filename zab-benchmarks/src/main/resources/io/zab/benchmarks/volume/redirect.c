// Sends a process's connections to the ports in MODEL_PORTS, such as ",7401,7402,", through the relay. It is loaded with LD_PRELOAD.
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_relayed(int port) {
    char entry[16];
    const char *ports = getenv("MODEL_PORTS");
    snprintf(entry, sizeof entry, ",%d,", port);
    return ports && strstr(ports, entry);
}

int connect(int fd, const struct sockaddr *address, socklen_t length) {
    // Both families have the port at the same offset.
    struct sockaddr_in6 target = {0};
    if ((address->sa_family == AF_INET || address->sa_family == AF_INET6) && length <= sizeof target) {
        memcpy(&target, address, length);
        if (is_relayed(ntohs(target.sin6_port))) {
            target.sin6_port = htons(ntohs(target.sin6_port) + PORT_OFFSET);
            return syscall(SYS_connect, fd, &target, length);
        }
    }
    return syscall(SYS_connect, fd, address, length);
}
