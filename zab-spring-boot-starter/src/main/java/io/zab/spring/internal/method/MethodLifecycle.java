package io.zab.spring.internal.method;

import io.zab.embedded.internal.Key;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Starts the annotated methods when the context has been refreshed. When it closes, they begin to stop in the event, and
 * are awaited before any other lifecycle bean stops. In between, the application's listeners can tell a call to end early.
 */
public final class MethodLifecycle
        implements SmartInitializingSingleton,
                SmartLifecycle,
                ApplicationListener<ApplicationContextEvent>,
                BeanNameAware,
                DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(MethodLifecycle.class);

    private final ConfigurableApplicationContext context;
    private final String recipesBean;
    private String beanName = "";

    // All guarded by this.
    private List<Binding> bindings = List.of();
    private final List<Binding.Running> started = new ArrayList<>();
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
    private boolean refreshed;
    private boolean running;
    private boolean closing;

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
        if (!MethodCalls.flag(context, Key.TASKS_ENABLED, true)) {
            LOG.info(
                    "This instance runs no @ZabScheduled or @ZabListener method, because {} is false",
                    Key.TASKS_ENABLED);
            return;
        }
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
            beginClose();
            stopBeforeOtherBeans();
            if (MethodCalls.flag(context, Key.TASKS_WAIT_IN_CLOSE_EVENT, false)) {
                stop();
            }
        }
    }

    /** The highest phase is not enough: it is the default, so the beans that the calls use may be in it too. */
    private void stopBeforeOtherBeans() {
        for (String name : context.getBeanNamesForType(Lifecycle.class, false, false)) {
            if (!name.equals(beanName)) {
                context.getBeanFactory().registerDependentBean(BeanFactoryUtils.transformedBeanName(name), beanName);
            }
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private void startIfReady() {
        if (running && !closing && refreshed && started.isEmpty()) {
            bindings.forEach(binding -> started.add(binding.starter().get()));
            context.getBeansOfType(StartObserver.class).values().forEach(each -> each.onStarted(started));
        }
    }

    /** Waits for at most the longest close timeout of the jobs and consumers. */
    @Override
    public void stop() {
        CompletableFuture<Void> methods;
        boolean all;
        synchronized (this) {
            running = false;
            methods = beginStop();
            all = closing;
        }
        if (all) {
            recipes().ifPresent(Coordination::finishBackgroundWork);
        }
        methods.join();
    }

    /** Covers a refresh that fails after the start, which publishes no event. */
    @Override
    public void destroy() {
        beginClose();
        stop();
    }

    /** Also ends what the application has started itself. A mere stop does not, as nothing could resume it. */
    private void beginClose() {
        synchronized (this) {
            closing = true;
            running = true; // Spring must call stop() also if the context was stopped before.
            var _ = beginStop();
        }
        Duration timeout = MethodCalls.shutdownTimeout(context.getEnvironment());
        // The engine is absent if a test has replaced the bean with a mock.
        recipes().map(Engine::of).ifPresent(engine -> engine.beginStop(Scope.NODE, timeout));
    }

    /** After a failed refresh the bean may not exist, and getBean would start a node. */
    private Optional<Coordination> recipes() {
        return context.getBeanFactory().getSingleton(recipesBean) instanceof Coordination recipes
                ? Optional.of(recipes)
                : Optional.empty();
    }

    private synchronized CompletableFuture<Void> beginStop() {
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
