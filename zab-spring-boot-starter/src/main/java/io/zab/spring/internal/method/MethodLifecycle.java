package io.zab.spring.internal.method;

import io.zab.recipes.Coordination;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Starts the annotated methods when the context has been refreshed, and stops them when it begins to close. A
 * lifecycle phase alone would not do, because the beans that they use may be in the highest phase too. The phase serves
 * a context that is stopped or paused, and then resumed.
 */
public final class MethodLifecycle
        implements SmartInitializingSingleton,
                SmartLifecycle,
                ApplicationListener<ApplicationContextEvent>,
                BeanNameAware,
                DisposableBean {
    private final ConfigurableApplicationContext context;
    private final String recipesBean;
    private String beanName = "";

    // All guarded by this.
    private List<Binding> bindings = List.of();
    private final List<Binding.Running> started = new ArrayList<>();
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
    private boolean refreshed;
    private boolean running;

    /**
     * Creates the lifecycle of the methods in this context. It takes only the name of the {@link Coordination} bean,
     * because an event creates all listeners, and may come from a bean that the node needs.
     */
    public MethodLifecycle(ConfigurableApplicationContext context, String recipesBean) {
        this.context = context;
        this.recipesBean = recipesBean;
    }

    @Override
    public void setBeanName(String name) {
        beanName = name;
    }

    /** Checks all methods before any of them runs, and before the web server starts. */
    @Override
    public void afterSingletonsInstantiated() {
        Coordination zab = context.getBean(recipesBean, Coordination.class);
        context.getBeanFactory().registerDependentBean(recipesBean, beanName);
        List<Binding> found = MethodScanner.scan(context.getBeanFactory(), zab, new MethodCalls(context), beanName);
        synchronized (this) {
            bindings = found;
        }
    }

    @Override
    public synchronized void start() {
        running = true;
        startIfReady();
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        // A child context, such as Actuator's, sends its events here too.
        if (!context.equals(event.getApplicationContext())) {
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            synchronized (this) {
                refreshed = true;
                startIfReady();
            }
        } else if (event instanceof ContextClosedEvent) {
            finish();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private void startIfReady() {
        if (running && refreshed && started.isEmpty()) {
            bindings.forEach(binding -> started.add(binding.starter().get()));
            context.getBeansOfType(StartObserver.class).values().forEach(each -> each.onStarted(started));
        }
    }

    /** Waits for at most the longest close timeout of the jobs and consumers. */
    @Override
    public void stop() {
        beginStop().join();
    }

    /** Covers a refresh that fails after the start, which publishes no event. */
    @Override
    public void destroy() {
        finish();
    }

    /** Also ends what the application has started itself. A mere stop does not, as nothing could resume it. */
    private void finish() {
        CompletableFuture<Void> methods = beginStop();
        // After a failed refresh the bean may not exist, and getBean would start a node.
        if (context.getBeanFactory().getSingleton(recipesBean) instanceof Coordination recipes) {
            recipes.finishBackgroundWorkWithDefault(MethodCalls.shutdownTimeout(context.getEnvironment()));
        }
        methods.join();
    }

    private synchronized CompletableFuture<Void> beginStop() {
        running = false;
        List<CompletableFuture<Void>> stops = new ArrayList<>(List.of(stopped));
        started.forEach(each -> stops.add(each.stop()));
        started.clear();
        stopped = CompletableFuture.allOf(stops.toArray(CompletableFuture<?>[]::new));
        return stopped;
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }
}
