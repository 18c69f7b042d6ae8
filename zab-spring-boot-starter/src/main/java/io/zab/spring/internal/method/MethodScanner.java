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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/** Finds and checks the annotated methods of all beans. It reads bean definitions, so it finds lazy beans too. */
final class MethodScanner {
    private static final Logger LOG = LoggerFactory.getLogger(MethodScanner.class);

    private final ConfigurableListableBeanFactory beans;
    private final Coordination zab;
    private final MethodCalls calls;
    private final List<Binding> bindings = new ArrayList<>();
    /** The method that uses each name. Jobs and queues share one namespace. */
    private final Map<String, String> users = new HashMap<>();

    private final LateBeanCheck lateBeans = new LateBeanCheck();

    private interface Binder<A> {
        @Nullable
        Binding bind(BeanMethod method, A annotation, int position);
    }

    private MethodScanner(ConfigurableListableBeanFactory beans, Coordination zab, MethodCalls calls) {
        this.calls = calls;
        this.beans = beans;
        this.zab = zab;
    }

    /** Returns the bindings, and makes the bean {@code caller} depend on their beans. */
    static List<Binding> scan(
            ConfigurableListableBeanFactory beans, Coordination zab, MethodCalls calls, String caller) {
        MethodScanner scanner = new MethodScanner(beans, zab, calls);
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
            bindAll(
                    name,
                    type,
                    ZabScheduled.class,
                    (method, found, position) -> ScheduledMethods.bind(method, found, position, zab, calls));
            bindAll(
                    name,
                    type,
                    ZabListener.class,
                    (method, found, _) -> ListenerMethods.bind(method, found, zab, calls));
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

    private <A extends Annotation> void bindAll(String beanName, Class<?> type, Class<A> kind, Binder<A> binder) {
        annotatedMethods(type, kind).forEach((method, annotations) -> {
            String where = "@" + kind.getSimpleName() + " on " + type.getSimpleName() + "." + method.getName()
                    + " of bean \"" + beanName + "\"";
            try {
                BeanMethod target = new BeanMethod(beans, beanName, type, method);
                for (int i = 0; i < annotations.size(); i++) {
                    add(binder.bind(target, annotations.get(i), i + 1), where);
                }
            } catch (RuntimeException e) {
                throw new InvalidMethodException(where + " is invalid: " + e.getMessage(), e);
            }
        });
    }

    private void add(@Nullable Binding binding, String where) {
        if (binding != null) {
            String other = users.putIfAbsent(binding.name(), where);
            BeanMethod.require(
                    other == null,
                    "The name \"" + binding.name() + "\" is already used by " + other + ". Use another one");
            bindings.add(binding);
        }
    }

    /** Returns null if there are none. The annotations of a method replace those of the method that it overrides. */
    private static <A extends Annotation> @Nullable List<A> annotations(Method method, Class<A> kind) {
        List<A> found = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(kind)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .map(MergedAnnotation::synthesize)
                .toList();
        return found.isEmpty() ? null : found;
    }

    static <A extends Annotation> Map<Method, List<A>> annotatedMethods(Class<?> type, Class<A> kind) {
        if (!AnnotationUtils.isCandidateClass(type, kind) || type.getName().startsWith("org.springframework.")) {
            return Map.of();
        }
        try {
            MethodIntrospector.MetadataLookup<List<A>> lookup = method -> annotations(method, kind);
            return MethodIntrospector.selectMethods(type, lookup);
        } catch (IllegalStateException | LinkageError e) {
            // A library's bean may have methods that name the classes of an optional dependency.
            LOG.debug("Cannot list the methods of {}", type, e);
            return Map.of();
        }
    }
}
