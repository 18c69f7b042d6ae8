// Gives a process a modelled volume through LD_PRELOAD. A write only marks pages as dirty. A sync of a file below MODEL_ROOT
// stores nothing, but takes as long as the volume of MODEL_CONTROL would need for those pages.
#include "control.h"

#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>

enum {
    PAGE_BYTES = 4096,
    REQUEST_PAGES = 64,
    QUEUE_REQUESTS = 64,
    DIRECTORY_PAGES = 4,
    BURST_NANOS = 10000000,
    BUCKETS = 1024
};

// The pages from first up to, but excluding, end.
struct extent {
    int64_t first, end;
};

struct extents {
    struct extent *items;
    size_t count, capacity;
};

struct file {
    struct file *next;
    ino_t inode;
    struct extents dirty;
    // Held during a sync. As on Linux, a second sync also waits for the pages that the first is writing.
    pthread_mutex_t syncing;
};

// The progress of one sync.
struct sync {
    int64_t requests, bytes, unsent_nanos;
};

static struct control *control;
static const char *root;
static dev_t root_device;

static pthread_mutex_t state_lock = PTHREAD_MUTEX_INITIALIZER;
static struct file *files[BUCKETS];
static int64_t busy_until;
static unsigned seed;

__attribute__((constructor)) static void attach(void) {
    struct stat status;
    const char *path = getenv("MODEL_CONTROL");
    root = getenv("MODEL_ROOT");
    require(path && root && stat(root, &status) == 0, "find MODEL_CONTROL and MODEL_ROOT");
    root_device = status.st_dev;
    control = map_control(path);
    seed = getpid();
}

// The device

// Queues a sync's unsent requests behind those of other threads, and waits for them. Only the latencies overlap.
static void send_requests(struct sync *sync) {
    pthread_mutex_lock(&state_lock);
    int64_t now = nano_time();
    busy_until = MAX(busy_until, now - BURST_NANOS) + sync->unsent_nanos;
    int64_t latency = control->sync_nanos * (800 + rand_r(&seed) % 401) / 1000;
    struct timespec done = to_timespec(MAX(busy_until, now) + latency);
    pthread_mutex_unlock(&state_lock);
    sync->unsent_nanos = 0;

    // The thread gets its own slack back, so that the measured system's timers do not become more precise.
    int slack = prctl(PR_GET_TIMERSLACK);
    prctl(PR_SET_TIMERSLACK, 1L);
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &done, NULL) == EINTR) {}
    prctl(PR_SET_TIMERSLACK, (long) slack);
}

static void add_adjacent_pages(struct sync *sync, int64_t pages) {
    for (; pages > 0; pages -= REQUEST_PAGES) {
        int64_t bytes = MIN(pages, REQUEST_PAGES) * PAGE_BYTES;
        sync->bytes += bytes;
        sync->unsent_nanos += MAX(bytes * SECOND / control->bytes_per_second, SECOND / control->iops);
        control->bytes += bytes;
        control->requests++;
        if (++sync->requests % QUEUE_REQUESTS == 0) {
            send_requests(sync);
        }
    }
}

static void finish(struct sync *sync) {
    if (sync->requests % QUEUE_REQUESTS != 0) {
        send_requests(sync);
    }
    pthread_mutex_lock(&state_lock);
    control->syncs += sync->requests > 0;
    if (sync->bytes > control->largest_sync_bytes) {
        control->largest_sync_bytes = sync->bytes;
    }
    pthread_mutex_unlock(&state_lock);
}

static void sync_adjacent_pages(int64_t pages) {
    struct sync sync = {0};
    add_adjacent_pages(&sync, pages);
    finish(&sync);
}

// The page cache

static int64_t pages_of(int64_t bytes) {
    return (bytes + PAGE_BYTES - 1) / PAGE_BYTES;
}

static struct file *file_of(ino_t inode) {
    pthread_mutex_lock(&state_lock);
    struct file **link = &files[inode % BUCKETS];
    while (*link && (*link)->inode != inode) {
        link = &(*link)->next;
    }
    if (!*link) {
        require((*link = malloc(sizeof **link)) != NULL, "track a file");
        **link = (struct file) {.inode = inode, .syncing = PTHREAD_MUTEX_INITIALIZER};
    }
    pthread_mutex_unlock(&state_lock);
    return *link;
}

static int by_first_page(const void *left, const void *right) {
    const struct extent *a = left, *b = right;
    return (a->first > b->first) - (a->first < b->first);
}

// Sorts the extents, and joins those that touch.
static void merge(struct extents *extents) {
    if (extents->count < 2) {
        return;
    }
    qsort(extents->items, extents->count, sizeof(struct extent), by_first_page);
    struct extent *last = extents->items;
    for (size_t i = 1; i < extents->count; i++) {
        if (extents->items[i].first <= last->end) {
            last->end = MAX(last->end, extents->items[i].end);
        } else {
            *++last = extents->items[i];
        }
    }
    extents->count = last - extents->items + 1;
}

// Records a write's result, and returns it. A null offset means that the write ended at the file's position.
static ssize_t mark_dirty(int fd, ssize_t length, const off64_t *offset) {
    struct stat status;
    if (length <= 0 || fstat(fd, &status) != 0 || !S_ISREG(status.st_mode) || status.st_dev != root_device) {
        return length;
    }
    int64_t start = offset ? *offset : lseek(fd, 0, SEEK_CUR) - length;
    struct extents *dirty = &file_of(status.st_ino)->dirty;
    pthread_mutex_lock(&state_lock);
    if (dirty->count == dirty->capacity) {
        merge(dirty);
        dirty->capacity = 2 * dirty->count + 16;
        dirty->items = realloc(dirty->items, dirty->capacity * sizeof(struct extent));
        require(dirty->items != NULL, "track a write");
    }
    dirty->items[dirty->count++] = (struct extent) {start / PAGE_BYTES, pages_of(start + length)};
    pthread_mutex_unlock(&state_lock);
    return length;
}

static void sync_file(int fd, struct file *file) {
    pthread_mutex_lock(&file->syncing);
    pthread_mutex_lock(&state_lock);
    struct extents dirty = file->dirty;
    file->dirty = (struct extents) {0};
    pthread_mutex_unlock(&state_lock);

    // Pages that were truncated away cost nothing.
    struct stat status;
    int64_t end = fstat(fd, &status) == 0 ? pages_of(status.st_size) : 0;
    struct sync sync = {0};
    merge(&dirty);
    for (size_t i = 0; i < dirty.count; i++) {
        add_adjacent_pages(&sync, MIN(dirty.items[i].end, end) - dirty.items[i].first);
    }
    finish(&sync);
    free(dirty.items);
    pthread_mutex_unlock(&file->syncing);
}

static int is_on_volume(int fd) {
    char link[32], path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path), prefix = strlen(root);
    return length >= prefix && memcmp(path, root, prefix) == 0 && (length == prefix || path[prefix] == '/');
}

static int sync_descriptor(int fd, long real_call) {
    struct stat status;
    if (fstat(fd, &status) != 0 || !is_on_volume(fd)) {
        return syscall(real_call, fd);
    }
    if (S_ISDIR(status.st_mode)) {
        sync_adjacent_pages(DIRECTORY_PAGES);
    } else {
        sync_file(fd, file_of(status.st_ino));
    }
    return 0;
}

// The calls with which the JDK and SQLite write and sync

ssize_t write(int fd, const void *bytes, size_t length) {
    return mark_dirty(fd, syscall(SYS_write, fd, bytes, length), NULL);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
    return mark_dirty(fd, syscall(SYS_writev, fd, parts, count), NULL);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset) {
    return mark_dirty(fd, syscall(SYS_pwrite64, fd, bytes, length, offset), &offset);
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t offset) {
    return pwrite64(fd, bytes, length, offset);
}

ssize_t sendfile64(int fd, int source, off64_t *source_offset, size_t length) {
    return mark_dirty(fd, syscall(SYS_sendfile, fd, source, source_offset, length), NULL);
}

ssize_t sendfile(int fd, int source, off_t *source_offset, size_t length) {
    return sendfile64(fd, source, source_offset, length);
}

ssize_t copy_file_range(int source, off64_t *source_offset, int fd, off64_t *offset, size_t length, unsigned flags) {
    off64_t start = offset ? *offset : lseek(fd, 0, SEEK_CUR);
    return mark_dirty(fd, syscall(SYS_copy_file_range, source, source_offset, fd, offset, length, flags), &start);
}

int fsync(int fd) {
    return sync_descriptor(fd, SYS_fsync);
}

int fdatasync(int fd) {
    return sync_descriptor(fd, SYS_fdatasync);
}

// Stores into a mapping are invisible, so the whole range counts as dirty. JGroups-raft keeps its term in a mapped page.
int msync(void *address, size_t length, int flags) {
    if (!(flags & MS_SYNC)) {
        return syscall(SYS_msync, address, length, flags);
    }
    sync_adjacent_pages(pages_of(length));
    return 0;
}
