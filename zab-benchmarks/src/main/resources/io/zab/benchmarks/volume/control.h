// The file through which the benchmark sets a model and reads its counters. ControlFile.java has the same layout.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))

struct control {
    _Atomic int64_t round_trip_nanos, sync_nanos, bytes_per_second, iops;
    _Atomic int64_t syncs, requests, bytes, largest_sync_bytes;
};

// Ends the process on an error, because a model that works only in part would give wrong figures.
static inline void require(int condition, const char *action) {
    if (!condition) {
        fprintf(stderr, "The model cannot %s: %m\n", action);
        _exit(1);
    }
}

static inline struct control *map_control(const char *path) {
    int fd = open(path, O_RDWR);
    require(fd >= 0, "open its control file");
    struct control *control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    require(control != MAP_FAILED, "map its control file");
    close(fd);
    return control;
}

static inline int64_t nano_time(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static inline struct timespec to_timespec(int64_t nanos) {
    return (struct timespec) {nanos / SECOND, nanos % SECOND};
}
