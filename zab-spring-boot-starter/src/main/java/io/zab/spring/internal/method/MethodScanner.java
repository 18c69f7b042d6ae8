package io.zab.spring.internal.method;

import io.zab.recipes.Coordination;
import io.zab.spring.ZabListener;
import io.zab.spring.ZabScheduled;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/** Finds and checks the annotated methods of all beans. It reads bean definitions, so it finds lazy beans too. */
final class MethodScanner {
    private static final Logger LOG = LoggerFactory.getLogger(MethodScanner.class);

    private final ConfigurableListableBeanFactory beans;
    private final Coordination zab;
    private final List<Binding> bindings = new ArrayList<>();
    /** The method that uses each name. Jobs and queues share one namespace. */
    private final Map<String, String> users = new HashMap<>();

    private final LateBeanCheck lateBeans = new LateBeanCheck();

    private MethodScanner(ConfigurableListableBeanFactory beans, Coordination zab) {
        this.beans = beans;
        this.zab = zab;
    }

    /** Returns the bindings, and makes the bean {@code caller} depend on their beans. */
    static List<Binding> scan(ConfigurableListableBeanFactory beans, Coordination zab, String caller) {
        MethodScanner scanner = new MethodScanner(beans, zab);
        beans.addBeanPostProcessor(scanner.lateBeans);
        for (String name : beans.getBeanNamesForType(Object.class)) {
            int before = scanner.bindings.size();
            scanner.scanBean(name);
            if (scanner.bindings.size() > before) {
                beans.registerDependentBean(name, caller);
            }
        }
        return List.copyOf(scanner.bindings);
    }

    private void scanBean(String name) {
        Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? null : targetType(name);
        if (type != null) {
            lateBeans.scanned(name, type);
            bindAll(name, type, ZabScheduled.class, (method, found) -> ScheduledMethods.bind(method, found, zab));
            bindAll(name, type, ZabListener.class, (method, found) -> ListenerMethods.bind(method, found, zab));
        }
    }

    private @Nullable Class<?> targetType(String name) {
        String scoped = ScopedProxyUtils.getTargetBeanName(name);
        Class<?> type =
                AutoProxyUtils.determineTargetClass(beans, beans.containsBeanDefinition(scoped) ? scoped : name);
        if (type != null && Proxy.isProxyClass(type) && beans.containsSingleton(name)) {
            // A post-processor that makes its own proxy leaves no note of the target in the bean's definition.
            type = AopProxyUtils.ultimateTargetClass(beans.getBean(name));
        }
        return type == null ? null : ClassUtils.getUserClass(type);
    }

    private <A extends Annotation> void bindAll(
            String beanName, Class<?> type, Class<A> kind, BiFunction<BeanMethod, A, @Nullable Binding> binder) {
        annotatedMethods(type, kind).forEach((method, annotation) -> {
            String where = "@" + kind.getSimpleName() + " on " + type.getSimpleName() + "." + method.getName()
                    + " of bean \"" + beanName + "\"";
            try {
                Binding binding = binder.apply(new BeanMethod(beans, beanName, type, method), annotation);
                if (binding != null) {
                    String other = users.putIfAbsent(binding.name(), where);
                    BeanMethod.require(
                            other == null,
                            "The name \"" + binding.name() + "\" is already used by " + other + ". Use another one");
                    bindings.add(binding);
                }
            } catch (RuntimeException e) {
                throw new InvalidMethodException(where + " is invalid: " + e.getMessage(), e);
            }
        });
    }

    static <A extends Annotation> Map<Method, A> annotatedMethods(Class<?> type, Class<A> kind) {
        if (!AnnotationUtils.isCandidateClass(type, kind) || type.getName().startsWith("org.springframework.")) {
            return Map.of();
        }
        try {
            MethodIntrospector.MetadataLookup<A> lookup =
                    method -> AnnotatedElementUtils.findMergedAnnotation(method, kind);
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError e) {
            // A library's bean may have methods that name the classes of an optional dependency.
            LOG.debug("Cannot list the methods of {}", type, e);
            return Map.of();
        }
    }
}
