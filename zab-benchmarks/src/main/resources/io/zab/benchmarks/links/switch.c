// switch HOSTS: creates that many network namespaces, and carries the IP packets between them.
// Host n, from 0, has the address 192.0.2.(n + 1) on a TUN device, and no route to anything else.
// The switch prints a line for each host, with the file of its namespace. Then it answers each line of its input with "ok":
//     FROM TO LOSS_PERCENT DELAY_MICROS PACKET_BYTES_MAX BYTES_PER_SECOND
// It ends with its input. The namespaces have no names, so the kernel removes each one with its last process.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

enum { HOSTS_MAX = 8, MTU = 1500, QUEUE_PACKETS = 4096, READS_PER_ROUND = 64, IP_HEADER_BYTES = 20, IP_DESTINATION = 16 };

static const uint32_t FIRST_ADDRESS = 0xc0000201; // 192.0.2.1, from the range for documentation
static const int64_t SECOND = 1000000000;
static const int64_t BACKLOG_NANOS_MAX = 200000000; // A link with a limited rate buffers this much, and drops the rest.

struct packet {
    int64_t due;
    ssize_t length;
    unsigned char bytes[MTU];
};

// One direction between two hosts. A limit of 0 means none. The packets keep their order.
struct link {
    long loss_percent, delay_micros, packet_bytes_max, bytes_per_second;
    int64_t busy_until;
    uint64_t added, delivered;
    struct packet queue[QUEUE_PACKETS];
};

static int hosts;
static int devices[HOSTS_MAX];
static struct link links[HOSTS_MAX][HOSTS_MAX];

static void require(int condition, const char *action) {
    if (!condition) {
        printf("cannot %s: %s\n", action, strerror(errno));
        exit(1);
    }
}

static int64_t nano_time(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * SECOND + now.tv_nsec;
}

static void set_address(int control, unsigned long request, uint32_t address) {
    struct ifreq device = {.ifr_name = "link"};
    struct sockaddr_in value = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};
    memcpy(&device.ifr_addr, &value, sizeof value);
    require(ioctl(control, request, &device) == 0, "set an address");
}

static void create_host(int host) {
    require(unshare(CLONE_NEWNET) == 0, "create a network namespace");
    int namespace = open("/proc/self/ns/net", O_RDONLY);
    require(namespace >= 0, "open a network namespace");
    require((devices[host] = open("/dev/net/tun", O_RDWR | O_NONBLOCK)) >= 0, "open /dev/net/tun");
    require(ioctl(devices[host], TUNSETIFF, &(struct ifreq) {.ifr_name = "link", .ifr_flags = IFF_TUN | IFF_NO_PI}) == 0, "create a TUN device");

    int control = socket(AF_INET, SOCK_DGRAM, 0);
    set_address(control, SIOCSIFADDR, FIRST_ADDRESS + host);
    set_address(control, SIOCSIFNETMASK, 0xffffff00);
    require(ioctl(control, SIOCSIFFLAGS, &(struct ifreq) {.ifr_name = "link", .ifr_flags = IFF_UP}) == 0, "start the TUN device");
    require(ioctl(control, SIOCSIFFLAGS, &(struct ifreq) {.ifr_name = "lo", .ifr_flags = IFF_UP}) == 0, "start the loopback device");
    close(control);
    printf("/proc/%d/fd/%d\n", getpid(), namespace);
}

// The parent waits for each answer, so one read gets one whole line.
static void configure(void) {
    char line[128] = {0};
    if (read(STDIN_FILENO, line, sizeof line - 1) <= 0) {
        exit(0);
    }
    int from, to, offset;
    errno = EINVAL;
    require(sscanf(line, "%d %d%n", &from, &to, &offset) == 2 && from >= 0 && from < hosts && to >= 0 && to < hosts, "find the link");
    struct link *link = &links[from][to];
    require(sscanf(line + offset, "%ld %ld %ld %ld", &link->loss_percent, &link->delay_micros, &link->packet_bytes_max, &link->bytes_per_second) == 4,
            "read the link's settings");
    puts("ok");
}

static void admit(struct link *link, struct packet *packet) {
    int64_t now = nano_time();
    int64_t start = link->busy_until > now ? link->busy_until : now;
    if (random() % 100 < link->loss_percent
            || (link->packet_bytes_max > 0 && packet->length > link->packet_bytes_max)
            || start - now > BACKLOG_NANOS_MAX
            || link->added - link->delivered == QUEUE_PACKETS) {
        return;
    }
    link->busy_until = start + (link->bytes_per_second > 0 ? packet->length * SECOND / link->bytes_per_second : 0);
    packet->due = link->busy_until + link->delay_micros * 1000;
    link->queue[link->added++ % QUEUE_PACKETS] = *packet;
}

static void receive(int from) {
    struct packet packet;
    for (int i = 0; i < READS_PER_ROUND && (packet.length = read(devices[from], packet.bytes, MTU)) >= IP_HEADER_BYTES; i++) {
        uint32_t destination;
        memcpy(&destination, packet.bytes + IP_DESTINATION, sizeof destination);
        uint32_t to = ntohl(destination) - FIRST_ADDRESS;
        if (packet.bytes[0] >> 4 == 4 && to < (uint32_t) hosts) {
            admit(&links[from][to], &packet);
        }
    }
}

// Delivers the packets that are due, and returns the nanoseconds until the next one is.
static int64_t deliver(void) {
    int64_t now = nano_time(), wait = SECOND;
    for (int from = 0; from < hosts; from++) {
        for (int to = 0; to < hosts; to++) {
            for (struct link *link = &links[from][to]; link->delivered < link->added; link->delivered++) {
                struct packet *packet = &link->queue[link->delivered % QUEUE_PACKETS];
                if (packet->due > now) {
                    wait = packet->due - now < wait ? packet->due - now : wait;
                    break;
                }
                require(write(devices[to], packet->bytes, packet->length) == packet->length, "deliver a packet");
            }
        }
    }
    return wait;
}

int main(int count, char **arguments) {
    setvbuf(stdout, NULL, _IOLBF, 0);
    hosts = count == 2 ? atoi(arguments[1]) : 0;
    errno = EINVAL;
    require(hosts >= 1 && hosts <= HOSTS_MAX, "create that number of hosts");
    srandom(nano_time());
    // A real network does not wait for the hosts' processors. The switch also works if this is refused.
    setpriority(PRIO_PROCESS, 0, -20);

    struct pollfd sources[HOSTS_MAX + 1];
    for (int host = 0; host < hosts; host++) {
        create_host(host);
        sources[host] = (struct pollfd) {.fd = devices[host], .events = POLLIN};
    }
    sources[hosts] = (struct pollfd) {.fd = STDIN_FILENO, .events = POLLIN};
    while (1) {
        int64_t wait = deliver();
        require(ppoll(sources, hosts + 1, &(struct timespec) {wait / SECOND, wait % SECOND}, NULL) >= 0, "wait for a packet");
        for (int host = 0; host < hosts; host++) {
            if (sources[host].revents) {
                receive(host);
            }
        }
        if (sources[hosts].revents) {
            configure();
        }
    }
}
