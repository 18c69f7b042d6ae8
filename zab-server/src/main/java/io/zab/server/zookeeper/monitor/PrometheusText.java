package io.zab.server.zookeeper.monitor;

import io.zab.http.internal.http.Response;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Formats metrics under the names that ZooKeeper's dashboards query, which Micrometer's conventions would change. */
final class PrometheusText {
    private final StringBuilder text = new StringBuilder();

    private PrometheusText() {}

    static Response of(Map<String, Object> monitor, boolean jvmInfo, String zabMeters) {
        PrometheusText page = new PrometheusText();
        monitor.forEach((name, value) -> {
            String summary = name.substring(name.indexOf('_') + 1);
            if (name.startsWith("cnt_")) {
                page.type(summary, "summary");
                page.sample(summary + "_count", value);
                page.sample(summary + "_sum", Objects.requireNonNull(monitor.get("sum_" + summary)));
            } else if (value instanceof Number && !monitor.containsKey("cnt_" + summary)) {
                page.single(name, name.equals("looking_count") ? "counter" : "gauge", value);
            }
        });
        if (jvmInfo) {
            page.addJvm();
        }
        return Response.bytes(
                200,
                "text/plain; version=0.0.4; charset=utf-8",
                page.text.append(zabMeters).toString().getBytes(StandardCharsets.UTF_8));
    }

    private void addJvm() {
        memory("used", MemoryUsage::getUsed);
        memory("committed", MemoryUsage::getCommitted);
        memory("max", MemoryUsage::getMax);
        type("jvm_memory_pool_bytes_used", "gauge");
        ManagementFactory.getMemoryPoolMXBeans()
                .forEach(pool -> sample(
                        "jvm_memory_pool_bytes_used{pool=\"" + pool.getName() + "\"}",
                        pool.getUsage().getUsed()));
        type("jvm_gc_collection_seconds", "summary");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            String label = "{gc=\"" + collector.getName() + "\"}";
            sample("jvm_gc_collection_seconds_count" + label, collector.getCollectionCount());
            sample("jvm_gc_collection_seconds_sum" + label, (double) collector.getCollectionTime() / 1e3);
        }
        single(
                "jvm_threads_current",
                "gauge",
                ManagementFactory.getThreadMXBean().getThreadCount());
        single(
                "jvm_classes_loaded",
                "gauge",
                ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
        single(
                "process_start_time_seconds",
                "gauge",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1000);
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> single("process_cpu_seconds_total", "counter", (double) time.toMillis() / 1e3));
    }

    private void memory(String kind, Function<MemoryUsage, Long> bytes) {
        String name = "jvm_memory_bytes_" + kind;
        type(name, "gauge");
        sample(
                name + "{area=\"heap\"}",
                bytes.apply(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage()));
        sample(
                name + "{area=\"nonheap\"}",
                bytes.apply(ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage()));
    }

    private void single(String name, String type, Object value) {
        type(name, type);
        sample(name, value);
    }

    private void type(String name, String type) {
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    private void sample(String name, Object value) {
        text.append(name).append(' ').append(value).append('\n');
    }
}
